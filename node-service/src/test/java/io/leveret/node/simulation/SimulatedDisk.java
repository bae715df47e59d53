package io.leveret.node.simulation;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The journal of a node, with the records of each replica. A crash keeps everything that was fsynced, and a random
 * number of the records after it.
 */
final class SimulatedDisk {
    /** Names the records of one replica. */
    record Stream(long incarnation, long generation) {}

    private static final class Records {
        final List<byte[]> written = new ArrayList<>();
        int synced;
        byte @Nullable [] checkpoint;
        int covered;
    }

    private final Map<Stream, Records> streams = new HashMap<>();

    /**
     * Appends a record.
     *
     * @return its position
     */
    int append(Stream stream, byte[] record) {
        Records records = streams.computeIfAbsent(stream, each -> new Records());
        records.written.add(record);
        return records.written.size();
    }

    /** A replica begins. It may have no records for a while. */
    void open(Stream stream) {
        streams.computeIfAbsent(stream, each -> new Records());
    }

    void fsync() {
        streams.values().forEach(each -> each.synced = each.written.size());
    }

    /** Stores a checkpoint. The records that it covers are removed, except those with bodies that are still needed. */
    void checkpoint(Stream stream, byte[] checkpoint) {
        Records records = streams.get(stream);
        if (records != null) {
            records.synced = records.written.size();
            records.checkpoint = checkpoint;
            records.covered = records.synced;
        }
    }

    byte @Nullable [] checkpoint(Stream stream) {
        return streams.get(stream).checkpoint;
    }

    /** The number of records that the checkpoint covers. */
    int covered(Stream stream) {
        return streams.get(stream).covered;
    }

    /** The number of records that are on disk. */
    int synced(Stream stream) {
        Records records = streams.get(stream);
        return records == null ? 0 : records.synced;
    }

    /** The first records are on disk. Later ones may be lost by a crash. */
    void reported(Stream stream, int durable) {
        streams.get(stream).synced = durable;
    }

    /** After a crash only the first records are left. */
    void found(Stream stream, int count) {
        Records records = streams.get(stream);
        records.written.subList(count, records.written.size()).clear();
        records.synced = count;
    }

    List<byte[]> records(Stream stream) {
        Records records = streams.get(stream);
        return records == null ? List.of() : records.written;
    }

    byte[] read(Stream stream, long position) {
        return streams.get(stream).written.get((int) position - 1);
    }

    List<Stream> streams() {
        List<Stream> all = new ArrayList<>(streams.keySet());
        all.sort((a, b) -> a.incarnation != b.incarnation
                ? Long.compare(a.incarnation, b.incarnation)
                : Long.compare(a.generation, b.generation));
        return all;
    }

    void delete(Stream stream) {
        streams.remove(stream);
    }

    /** What a snapshot of the disk has. */
    SimulatedDisk snapshot() {
        SimulatedDisk copy = new SimulatedDisk();
        streams.forEach((stream, records) -> {
            Records same = new Records();
            same.written.addAll(records.written.subList(0, records.synced));
            same.synced = records.synced;
            same.checkpoint = records.checkpoint;
            same.covered = records.covered;
            copy.streams.put(stream, same);
        });
        return copy;
    }

    /** The publishes whose messages were ever written to a replica, by message id. */
    Map<MessageId, PublishId> origins(Stream stream) {
        Map<MessageId, PublishId> origins = new HashMap<>();
        for (byte[] record : records(stream)) {
            MessageCopy copy = copyIn(record);
            if (copy != null && copy.publishId() != null) {
                origins.put(copy.id(), copy.publishId());
            }
        }
        return origins;
    }

    void wipe() {
        streams.clear();
    }

    /** The record of a message becomes unreadable. @return the publish that brought the message */
    Optional<PublishId> corrupt(Random random) {
        Map<PublishId, Runnable> corruptions = new LinkedHashMap<>();
        for (Stream each : streams()) {
            List<byte[]> written = streams.get(each).written;
            for (int at = 0; at < written.size(); at++) {
                int hit = at;
                PublishId publishId = origin(written.get(at));
                if (publishId != null) {
                    corruptions.put(publishId, () -> written.set(hit, new byte[0]));
                }
            }
        }
        if (corruptions.isEmpty()) {
            return Optional.empty();
        }
        PublishId chosen = List.copyOf(corruptions.keySet()).get(random.nextInt(corruptions.size()));
        corruptions.get(chosen).run();
        return Optional.of(chosen);
    }

    /** Whether a record of the replica is unreadable. */
    boolean isCorrupt(Stream stream) {
        return records(stream).stream().anyMatch(record -> record.length == 0);
    }

    private static @Nullable MessageCopy copyIn(byte[] record) {
        return record.length == 0
                ? null
                : ReplicaRecordCodec.copyOf(ReplicaRecordCodec.decode(ByteBuffer.wrap(record)));
    }

    private static @Nullable PublishId origin(byte[] record) {
        MessageCopy copy = copyIn(record);
        return copy == null ? null : copy.publishId();
    }

    /** The process crashes. */
    void crash(Random random) {
        for (Stream each : streams()) {
            Records records = streams.get(each);
            int unsynced = records.written.size() - records.synced;
            int lost = unsynced == 0
                    ? 0
                    : switch (random.nextInt(3)) {
                        case 0 -> unsynced;
                        case 1 -> 0;
                        default -> random.nextInt(unsynced + 1);
                    };
            while (lost-- > 0) {
                records.written.remove(records.written.size() - 1);
            }
            records.synced = records.written.size();
        }
    }
}
