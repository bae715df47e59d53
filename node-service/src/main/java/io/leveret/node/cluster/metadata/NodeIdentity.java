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
 * The identity of this process: the id of its data directory, which is written once, and its boot, which is raised and
 * fsynced before this object exists. The boots of a new directory begin with the number of seconds since 2026. So a
 * node with a replaced disk has a higher boot than the one that the cluster remembers. If its clock is wrong, the store
 * reports this and the next start uses a higher boot. One per process; any thread may read it.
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

    /**
     * Raises the boot of a data directory. Gives a new directory its id.
     *
     * @throws IOException when the file cannot be written, or is damaged
     */
    public static NodeIdentity incrementBoot(Path directory, Randomness randomness, NodeClock clock)
            throws IOException {
        FileTree.createDirectories(directory);
        AtomicFile file = new AtomicFile(directory.resolve(FILE_NAME));
        Optional<byte[]> bytes = file.read();
        if (bytes.isPresent()) {
            NodeIdentity previous = read(file, bytes.get());
            return previous.raiseBootAbove(previous.boot);
        }
        UUID storeId = new UUID(randomness.nextLong(), randomness.nextLong());
        long seconds = clock.currentTimeMillis() / MILLIS_PER_SECOND - EPOCH_SECONDS_2026;
        return new NodeIdentity(file, storeId, 0).raiseBootAbove(Math.max(0, seconds));
    }

    /** The identity with which a data directory was used last; empty for a new one. */
    public static Optional<NodeIdentity> readLast(Path directory) throws IOException {
        AtomicFile file = new AtomicFile(directory.resolve(FILE_NAME));
        Optional<byte[]> bytes = file.read();
        return bytes.isEmpty() ? Optional.empty() : Optional.of(read(file, bytes.get()));
    }

    /**
     * Gives a data directory a new id, so that a cluster takes it for an empty disk. The boots count on.
     *
     * @throws IOException when the file cannot be written, or is damaged
     */
    public static void renewStoreId(Path directory, Randomness randomness, NodeClock clock) throws IOException {
        NodeIdentity previous = incrementBoot(directory, randomness, clock);
        new NodeIdentity(previous.file, new UUID(randomness.nextLong(), randomness.nextLong()), 0)
                .raiseBootAbove(previous.boot);
    }

    private static NodeIdentity read(AtomicFile file, byte[] bytes) throws IOException {
        try {
            RecordReader in = RecordReader.ofChecksummed(bytes);
            int version = in.getByte();
            if (version != VERSION) {
                throw CodecException.unknown("version", version);
            }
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
     * An identity with a boot above the recorded one, for the next start, or for this one while no other node knows its
     * boot. Durable when this returns.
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
