package io.leveret.node.cluster.replication.storage;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.replication.core.ReplicaCheckpoint;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.cluster.replication.core.ReplicaRecovery;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.journal.CheckpointReader;
import io.leveret.node.journal.RecoveryVisitor;
import io.leveret.node.runtime.UnknownFormatException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recovers all replicas from the journal in a single pass over its streams. A replica keeps every readable record. If
 * some records are unreadable, it is marked as corrupt: it may lack messages, or contain messages that were already
 * settled. The other replicas of the queue repair this. Emptying a corrupt replica instead would let one bad byte
 * destroy the only copy of a queue. Single-use, and not thread-safe.
 */
public final class JournalRecovery implements RecoveryVisitor {
    private record RecoveredStream(ReplicaState state, ReplicaCheckpoint.@Nullable Restored restored) {}

    private final Map<Long, RecoveredStream> streams = new HashMap<>();
    /** Description of the corruption, by stream. */
    private final Map<Long, String> corruptStreams = new LinkedHashMap<>();

    private final Set<Long> streamsWithoutCheckpoint = new HashSet<>();
    private final Map<Long, Long> incarnations = new HashMap<>();

    /** Completes the recovery. Returns the replica states by journal stream id, which is the replica's generation. */
    public Map<Long, ReplicaState> finish() {
        Map<Long, ReplicaState> states = new HashMap<>();
        streams.forEach((streamId, stream) -> {
            IdRangeSet lostIds = ReplicaRecovery.finish(stream.state);
            if (!lostIds.isEmpty()) {
                onCorruption(
                        streamId,
                        lostIds.size() + " messages are unreadable, from " + lostIds.first() + " to " + lostIds.last());
            }
            states.put(streamId, stream.state);
        });
        return states;
    }

    /** Returns a description of each corrupt replica, by replica generation. */
    Map<Long, String> corruptStreams() {
        return corruptStreams;
    }

    /** Returns the incarnation of a replica's queue, or 0 if the record that holds it is unreadable. */
    long incarnation(long generation) {
        return incarnations.getOrDefault(generation, 0L);
    }

    private RecoveredStream getOrCreate(long streamId) {
        return streams.computeIfAbsent(streamId, key -> new RecoveredStream(new ReplicaState(true), null));
    }

    @Override
    public void onCheckpointLost(long stream) {
        streamsWithoutCheckpoint.add(stream);
    }

    @Override
    public void onCheckpoint(long stream, CheckpointReader content) {
        if (content.remaining() == 0) {
            return; // the queue is transient
        }
        try {
            RecordReader in = new RecordReader(content.remaining(), content::next);
            incarnations.put(stream, in.getFixedLong());
            var restored = new ReplicaCheckpoint.Restored(in);
            streams.put(stream, new RecoveredStream(restored.state(), restored));
        } catch (CodecException | IndexOutOfBoundsException e) {
            failIfUnknownFormat(e);
            onCorruption(stream, "corrupt checkpoint: " + e.getMessage());
            streamsWithoutCheckpoint.add(stream);
        }
    }

    @Override
    public boolean onStoredRecord(long stream, long position, int type, ByteBuffer metadata, int payloadBytes) {
        boolean isCheckpointLost = streamsWithoutCheckpoint.contains(stream);
        RecoveredStream recovered = isCheckpointLost ? getOrCreate(stream) : streams.get(stream);
        if (recovered == null || type == ReplicaDisk.PAGED) {
            return false;
        }
        try {
            LiveMessage entry = ReplicaRecordCodec.decodeEntry(metadata);
            boolean isLive = recovered.restored != null && recovered.restored.supplyPosition(entry.id(), position);
            return isLive || (isCheckpointLost && ReplicaRecovery.salvage(recovered.state, entry, position));
        } catch (CodecException e) {
            failIfUnknownFormat(e);
            onCorruption(stream, "corrupt record at position " + position + ": " + e.getMessage());
            return false;
        }
    }

    @Override
    public void onRecord(long stream, long position, int type, ByteBuffer payload) {
        if (type == ReplicaDisk.PAGED) {
            return;
        }
        if (type == ReplicaDisk.BEGIN) {
            incarnations.put(stream, payload.getLong(payload.position()));
            getOrCreate(stream);
            return;
        }
        if (!streams.containsKey(stream)) {
            onCorruption(stream, "its first record is missing");
        }
        ReplicaState state = getOrCreate(stream).state;
        ReplicaRecord record;
        try {
            record = ReplicaRecordCodec.decode(payload);
        } catch (CodecException e) {
            failIfUnknownFormat(e);
            onCorruption(stream, "corrupt record at position " + position + ": " + e.getMessage());
            return;
        }
        try {
            ReplicaRecovery.apply(state, record, position);
        } catch (CodecException | IllegalStateException e) {
            onCorruption(stream, "corrupt record at position " + position + ": " + e.getMessage());
            ReplicaRecovery.salvage(state, record, position);
        }
        if (type == ReplicaDisk.CONVERTED) {
            ReplicaRecovery.commitOldest(state);
        }
    }

    /** Throws if a record is intact but in an unknown format, as a repair would discard another release's data. */
    private static void failIfUnknownFormat(RuntimeException failure) {
        try {
            FormatVersionCheck.throwIfUnknownFormat("the journal", failure);
        } catch (UnknownFormatException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onDropped(long stream) {
        streams.remove(stream);
        incarnations.remove(stream);
        corruptStreams.remove(stream);
        streamsWithoutCheckpoint.remove(stream);
    }

    @Override
    public void onCorruption(long stream, String reason) {
        corruptStreams.putIfAbsent(stream, reason);
    }
}
