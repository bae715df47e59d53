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
    private static final String FILE = "identity";
    private static final int VERSION = 1;
    private static final long SECONDS_TO_2026 = 1_767_225_600;
    private static final long MILLIS = 1000;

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
    public static NodeIdentity raise(Path folder, Randomness randomness, NodeClock clock) throws IOException {
        FileTree.createFolders(folder);
        AtomicFile file = new AtomicFile(folder.resolve(FILE));
        Optional<byte[]> bytes = file.read();
        if (bytes.isPresent()) {
            NodeIdentity earlier = read(file, bytes.get());
            return earlier.raisedAbove(earlier.boot);
        }
        UUID storeId = new UUID(randomness.nextLong(), randomness.nextLong());
        long seconds = clock.currentTimeMillis() / MILLIS - SECONDS_TO_2026;
        return new NodeIdentity(file, storeId, 0).raisedAbove(Math.max(0, seconds));
    }

    /** The identity with which a data directory was used last; empty for a new one. */
    public static Optional<NodeIdentity> last(Path folder) throws IOException {
        AtomicFile file = new AtomicFile(folder.resolve(FILE));
        Optional<byte[]> bytes = file.read();
        return bytes.isEmpty() ? Optional.empty() : Optional.of(read(file, bytes.get()));
    }

    /**
     * Gives a data directory a new id, so that a cluster takes it for an empty disk. The boots count on.
     *
     * @throws IOException when the file cannot be written, or is damaged
     */
    public static void renew(Path folder, Randomness randomness, NodeClock clock) throws IOException {
        NodeIdentity former = raise(folder, randomness, clock);
        new NodeIdentity(former.file, new UUID(randomness.nextLong(), randomness.nextLong()), 0)
                .raisedAbove(former.boot);
    }

    private static NodeIdentity read(AtomicFile file, byte[] bytes) throws IOException {
        try {
            RecordReader in = RecordReader.ofSealed(bytes);
            int version = in.getByte();
            if (version != VERSION) {
                throw CodecException.unknown("version", version);
            }
            NodeIdentity identity = new NodeIdentity(file, SnapshotCodec.uuid(in), in.getVar());
            in.expectEnd();
            return identity;
        } catch (CodecException e) {
            FormatVersionCheck.refuseIfUnknown(file, e);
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
    public NodeIdentity raisedAbove(long recorded) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        SnapshotCodec.writeUuid(out, storeId);
        out.putVar(recorded + 1);
        file.write(out.sealed());
        return new NodeIdentity(file, storeId, recorded + 1);
    }
}
