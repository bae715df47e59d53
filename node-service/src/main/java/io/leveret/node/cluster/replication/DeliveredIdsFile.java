package io.leveret.node.cluster.replication;

import io.leveret.model.Causes;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.replication.core.PlannedMove;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries over a planned stop which messages a queue without mirrors has delivered, so that only those are marked as
 * redelivered afterwards. A mirrored queue tells this to its next leader: see {@link PlannedMove}.
 *
 * <pre>
 * stop: the queues end their deliveries -> the file is written      start: the file is read and deleted -> queues deliver
 * </pre>
 *
 * <p>After a crash there is no file, and every message counts as delivered. Any thread. Bound: as for a planned move.
 */
public final class DeliveredIdsFile {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveredIdsFile.class);
    private static final String FILE = "delivered";
    private static final int VERSION = 1;
    /** The epoch without a leader, and that of the restart. More epochs would mean that another node has led. */
    private static final int EPOCHS_MAX = 2;

    /** From the last stop, by the generation of the replica. */
    private final Map<Long, DeliveryRecord> found = new ConcurrentHashMap<>();
    /** For the next start, by the generation of the replica. */
    private final Map<Long, DeliveryRecord> noted = new ConcurrentHashMap<>();

    private record DeliveryRecord(long epoch, IdRangeSet delivered) {}

    DeliveredIdsFile() {}

    /** Changes nothing. @throws UnknownFormatException when another release has written the file in the data folder */
    public static void checkVersion(Path data) throws IOException {
        Path file = data.resolve(FILE);
        try {
            new AtomicFile(file).read().ifPresent(DeliveredIdsFile::open);
        } catch (CodecException e) {
            FormatVersionCheck.refuseIfUnknown(file, e);
        }
    }

    private static RecordReader open(byte[] bytes) {
        RecordReader in = RecordReader.ofSealed(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw CodecException.unknown("version", version);
        }
        return in;
    }

    /** Reads and deletes the file in the data folder. Blocks. Before any queue serves. */
    public void takeFrom(Path data) throws IOException {
        Path file = data.resolve(FILE);
        Optional<byte[]> bytes = new AtomicFile(file).read();
        if (bytes.isEmpty()) {
            return;
        }
        Files.delete(file);
        AtomicFile.fsyncFolder(data);
        try {
            RecordReader in = open(bytes.get());
            for (int left = in.getCount(); left > 0; left--) {
                found.put(in.getVar(), new DeliveryRecord(in.getVar(), in.getRuns()));
            }
        } catch (CodecException e) {
            LOG.warn("{} is corrupt, so all messages are marked as redelivered: {}", file, e.getMessage());
        }
    }

    /** Writes the file into the data folder. Blocks. After {@link LocalReplicas#endDeliveries}. */
    public void storeIn(Path data) {
        Map<Long, DeliveryRecord> all = Map.copyOf(noted);
        if (all.isEmpty()) {
            return;
        }
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putVar(all.size());
        all.forEach((generation, note) -> {
            out.putVar(generation);
            out.putVar(note.epoch());
            out.putRuns(note.delivered());
        });
        try {
            new AtomicFile(data.resolve(FILE)).write(out.sealed());
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the delivery state, so all messages will be marked"
                            + " as redelivered after the next start: {}",
                    Causes.describe(e));
        }
    }

    void note(long generation, long epoch, IdRangeSet delivered) {
        noted.put(generation, new DeliveryRecord(epoch, PlannedMove.bounded(delivered)));
    }

    /** Whether the replica must deliver nothing more in this process. */
    boolean isNoted(long generation) {
        return noted.containsKey(generation);
    }

    /** What a replica had delivered, for its first leadership after the start; null: not known. */
    @Nullable
    IdRangeSet take(long generation, ReplicaSet placement) {
        DeliveryRecord note = found.remove(generation);
        if (note == null || placement.replicas().size() > 1 || placement.epoch() > note.epoch() + EPOCHS_MAX) {
            return null;
        }
        return note.delivered();
    }
}
