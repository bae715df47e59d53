package io.leveret.node.cluster.replication.storage;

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
 * Persists the ids of an unmirrored queue's delivered messages across a clean shutdown, so that only those are flagged
 * as redelivered afterwards. A mirrored queue passes the ids to its next leader instead; see {@link PlannedMove}.
 *
 * <pre>
 * shutdown: queues stop delivering -> the file is written
 * startup:  the file is read and deleted -> queues start delivering
 * </pre>
 *
 * <p>After a crash there is no file, and every message is treated as delivered. Thread-safe. Each queue's entry is
 * limited by {@link PlannedMove#limitRanges}.
 */
public final class DeliveredIdsFile {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveredIdsFile.class);
    private static final String FILE_NAME = "delivered";
    private static final int VERSION = 1;
    /** A restart advances a queue's leader epoch by two. A larger gap means that another node has led the queue. */
    private static final int MAX_EPOCH_GAP = 2;

    /** Entries written by the last shutdown, by replica generation. */
    private final Map<Long, DeliveryRecord> loaded = new ConcurrentHashMap<>();
    /** Entries to write at this shutdown, by replica generation. */
    private final Map<Long, DeliveryRecord> recorded = new ConcurrentHashMap<>();

    private record DeliveryRecord(long epoch, IdRangeSet delivered) {}

    public DeliveredIdsFile() {}

    /** Throws {@code UnknownFormatException} if the file has an unsupported version. Does not modify it. */
    public static void checkVersion(Path dataDir) throws IOException {
        Path file = dataDir.resolve(FILE_NAME);
        try {
            new AtomicFile(file).read().ifPresent(DeliveredIdsFile::openReader);
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(file, e);
        }
    }

    private static RecordReader openReader(byte[] bytes) {
        RecordReader in = RecordReader.ofChecksummed(bytes);
        in.expectVersion("version", VERSION);
        return in;
    }

    /** Reads and deletes the file. Blocks. Must be called before any queue starts serving. */
    public void loadAndDelete(Path dataDir) throws IOException {
        Path file = dataDir.resolve(FILE_NAME);
        Optional<byte[]> bytes = new AtomicFile(file).read();
        if (bytes.isEmpty()) {
            return;
        }
        Files.delete(file);
        AtomicFile.fsyncDirectory(dataDir);
        try {
            RecordReader in = openReader(bytes.get());
            for (int remaining = in.getCount(); remaining > 0; remaining--) {
                loaded.put(in.getVarint(), new DeliveryRecord(in.getVarint(), in.getRanges()));
            }
        } catch (CodecException e) {
            LOG.warn("{} is corrupt, so all messages are marked as redelivered: {}", file, e.getMessage());
        }
    }

    /** Writes the file. Blocks. Must be called after {@code LocalReplicas.stopDeliveries}. */
    public void save(Path dataDir) {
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
            new AtomicFile(dataDir.resolve(FILE_NAME)).write(out.finishWithChecksum());
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the delivery state, so all messages will be marked"
                            + " as redelivered after the next start: {}",
                    Causes.describe(e));
        }
    }

    public void recordDelivered(long generation, long epoch, IdRangeSet delivered) {
        recorded.put(generation, new DeliveryRecord(epoch, PlannedMove.limitRanges(delivered)));
    }

    /** Whether shutdown has recorded the replica's delivered ids. From then on the replica must not deliver. */
    public boolean isRecorded(long generation) {
        return recorded.containsKey(generation);
    }

    /** Removes and returns the ids that a replica had delivered before the restart, or null if they are unknown. */
    public @Nullable IdRangeSet takeDelivered(long generation, ReplicaSet placement) {
        DeliveryRecord entry = loaded.remove(generation);
        if (entry == null || placement.replicas().size() > 1 || placement.epoch() > entry.epoch() + MAX_EPOCH_GAP) {
            return null;
        }
        return entry.delivered();
    }
}
