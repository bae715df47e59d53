package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * Identifies this process by its data directory's id, which is written once, and its boot number, which is incremented
 * and fsynced before this object is created. A new directory's boot numbers start at the number of seconds since 2026,
 * so a node with a replaced disk gets a higher number than the cluster has recorded. If the clock is wrong, the
 * metadata store reports the conflict and the next start uses a higher number. One instance per process. Thread-safe.
 */
public final class NodeIdentity {
    private static final String FILE_NAME = "identity";
    private static final int VERSION = 1;
    private static final long EPOCH_SECONDS_2026 = 1_767_225_600;
    private static final long MILLIS_PER_SECOND = 1000;

    private final AtomicFile file;
    private final UUID storeId;
    private final long boot;

    private NodeIdentity(AtomicFile file, UUID storeId, long boot) {
        this.file = file;
        this.storeId = storeId;
        this.boot = boot;
    }

    /** Increments the boot number, and assigns an id if the directory is new. Throws if the file is corrupt. */
    public static NodeIdentity incrementBoot(Path dir, Randomness random, NodeClock clock) throws IOException {
        FileTree.createDirectories(dir);
        AtomicFile file = new AtomicFile(dir.resolve(FILE_NAME));
        Optional<byte[]> bytes = file.read();
        if (bytes.isPresent()) {
            NodeIdentity previous = read(file, bytes.get());
            return previous.raiseBootAbove(previous.boot);
        }
        UUID storeId = new UUID(random.nextLong(), random.nextLong());
        long seconds = clock.currentTimeMillis() / MILLIS_PER_SECOND - EPOCH_SECONDS_2026;
        return new NodeIdentity(file, storeId, 0).raiseBootAbove(Math.max(0, seconds));
    }

    /** Reads the identity that a data directory was last used with. Returns empty for a new directory. */
    public static Optional<NodeIdentity> readLast(Path dir) throws IOException {
        AtomicFile file = new AtomicFile(dir.resolve(FILE_NAME));
        Optional<byte[]> bytes = file.read();
        return bytes.isEmpty() ? Optional.empty() : Optional.of(read(file, bytes.get()));
    }

    /** Gives a data directory a new id, so the cluster treats it as an empty disk. Boot numbers keep increasing. */
    public static void renewStoreId(Path dir, Randomness random, NodeClock clock) throws IOException {
        NodeIdentity previous = incrementBoot(dir, random, clock);
        new NodeIdentity(previous.file, new UUID(random.nextLong(), random.nextLong()), 0)
                .raiseBootAbove(previous.boot);
    }

    private static NodeIdentity read(AtomicFile file, byte[] bytes) throws IOException {
        try {
            RecordReader in = RecordReader.ofChecksummed(bytes);
            in.expectVersion("version", VERSION);
            NodeIdentity identity = new NodeIdentity(file, SnapshotCodec.readUuid(in), in.getVarint());
            in.expectEnd();
            return identity;
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(file, e);
            throw new IOException("the identity file in this node's data directory is corrupt", e);
        }
    }

    public UUID storeId() {
        return storeId;
    }

    public long boot() {
        return boot;
    }

    /**
     * Persists and returns an identity with a boot number above the given one. The new identity is for the next start,
     * or for the running process if no other node has seen its current boot number yet.
     */
    public NodeIdentity raiseBootAbove(long recordedBoot) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        SnapshotCodec.writeUuid(out, storeId);
        out.putVarint(recordedBoot + 1);
        file.write(out.finishWithChecksum());
        return new NodeIdentity(file, storeId, recordedBoot + 1);
    }
}
