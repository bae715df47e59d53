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
    private static final String FILE_NAME = "delivered";
    private static final int VERSION = 1;
    /** The epoch without a leader, and that of the restart. More epochs would mean that another node has led. */
    private static final int MAX_EPOCH_GAP = 2;

    /** From the last stop, by the generation of the replica. */
    private final Map<Long, DeliveryRecord> loaded = new ConcurrentHashMap<>();
    /** For the next start, by the generation of the replica. */
    private final Map<Long, DeliveryRecord> recorded = new ConcurrentHashMap<>();

    private record DeliveryRecord(long epoch, IdRangeSet delivered) {}

    DeliveredIdsFile() {}

    /** Changes nothing. @throws UnknownFormatException when another release has written the file in the data folder */
    public static void checkVersion(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(FILE_NAME);
        try {
            new AtomicFile(file).read().ifPresent(DeliveredIdsFile::openReader);
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(file, e);
        }
    }

    private static RecordReader openReader(byte[] bytes) {
        RecordReader in = RecordReader.ofChecksummed(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw CodecException.unknown("version", version);
        }
        return in;
    }

    /** Reads and deletes the file in the data folder. Blocks. Before any queue serves. */
    public void loadAndDelete(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(FILE_NAME);
        Optional<byte[]> bytes = new AtomicFile(file).read();
        if (bytes.isEmpty()) {
            return;
        }
        Files.delete(file);
        AtomicFile.fsyncDirectory(dataDirectory);
        try {
            RecordReader in = openReader(bytes.get());
            for (int remaining = in.getCount(); remaining > 0; remaining--) {
                loaded.put(in.getVarint(), new DeliveryRecord(in.getVarint(), in.getRanges()));
            }
        } catch (CodecException e) {
            LOG.warn("{} is corrupt, so all messages are marked as redelivered: {}", file, e.getMessage());
        }
    }

    /** Writes the file into the data folder. Blocks. After {@link LocalReplicas#stopDeliveries}. */
    public void save(Path dataDirectory) {
        Map<Long, DeliveryRecord> entries = Map.copyOf(recorded);
        if (entries.isEmpty()) {
            return;
        }
        RecordWriter out = new RecordWriter();
        out.putByte(VERSION);
        out.putVarint(entries.size());
        entries.forEach((generation, entry) -> {
            out.putVarint(generation);
            out.putVarint(entry.epoch());
            out.putRanges(entry.delivered());
        });
        try {
            new AtomicFile(dataDirectory.resolve(FILE_NAME)).write(out.finishWithChecksum());
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the delivery state, so all messages will be marked"
                            + " as redelivered after the next start: {}",
                    Causes.describe(e));
        }
    }

    void recordDelivered(long generation, long epoch, IdRangeSet delivered) {
        recorded.put(generation, new DeliveryRecord(epoch, PlannedMove.limitRanges(delivered)));
    }

    /** Whether the replica must deliver nothing more in this process. */
    boolean isRecorded(long generation) {
        return recorded.containsKey(generation);
    }

    /** What a replica had delivered, for its first leadership after the start; null: not known. */
    @Nullable
    IdRangeSet takeDelivered(long generation, ReplicaSet placement) {
        DeliveryRecord entry = loaded.remove(generation);
        if (entry == null || placement.replicas().size() > 1 || placement.epoch() > entry.epoch() + MAX_EPOCH_GAP) {
            return null;
        }
        return entry.delivered();
    }
}
