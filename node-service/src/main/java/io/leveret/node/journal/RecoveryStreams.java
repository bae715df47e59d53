package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of each stream during a recovery. It decides which method of the visitor receives a record. Damage never
 * keeps a readable record from the visitor.
 */
final class RecoveryStreams {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryStreams.class);

    private static final class State {
        /** The checkpoint covers the records below this position. */
        long checkpointEnd = Journal.NO_POSITION;
        /** Records below this position belong to an earlier, dropped stream of this number. */
        long startPosition = Journal.NO_POSITION;

        /** Copies with an older stamp belong to an earlier stream of this number, too. */
        long minStamp = Journal.NO_POSITION;

        long droppedAt = Journal.NO_POSITION;
        boolean isCheckpointLost;
        boolean isCorrupt;
    }

    private final RecoveryVisitor visitor;
    private final Map<Long, State> states = new HashMap<>();
    private boolean isManifestCorrupt;
    private boolean hasUnattributedCorruption;
    private long records;
    private long storedRecords;
    private int corruptStreams;

    RecoveryStreams(RecoveryVisitor visitor) {
        this.visitor = visitor;
    }

    private State state(long stream) {
        State state = states.get(stream);
        if (state == null) {
            state = new State();
            states.put(stream, state);
            if (isManifestCorrupt) {
                markCheckpointLost(stream, state);
            }
        }
        return state;
    }

    private void markCheckpointLost(long stream, State state) {
        state.isCheckpointLost = true;
        reportCorruption(stream, state, "its last checkpoint is unreadable");
        visitor.onCheckpointLost(stream);
    }

    /** The last checkpoint of any stream may be lost. Called before everything else. */
    void onManifestCorrupt(String reason) {
        isManifestCorrupt = true;
        reportUnattributedCorruption(reason);
    }

    /** The manifest says that the stream was dropped at this position. */
    void onDropInManifest(long stream, long position) {
        State state = state(stream);
        state.droppedAt = position;
        state.startPosition = position;
    }

    /**
     * The stream has a checkpoint.
     *
     * @param checkpointEnd the checkpoint covers the records of the stream below this position
     * @param minStamp copies in segments with an older stamp belong to an earlier, dropped stream of this number
     */
    void onCheckpoint(long stream, long checkpointEnd, long minStamp, CheckpointReader content) {
        State state = state(stream);
        state.checkpointEnd = checkpointEnd;
        state.minStamp = minStamp;
        visitor.onCheckpoint(stream, content);
    }

    /** The stream had a checkpoint, which is unreadable. All of its records that are in the log are visited again. */
    void onCheckpointLost(long stream, long minStamp) {
        State state = state(stream);
        state.minStamp = minStamp;
        if (!state.isCheckpointLost) {
            markCheckpointLost(stream, state);
        }
    }

    /** An entry of a segment's index. The stamp is the end of the log at the time of the copy. */
    boolean onSegmentEntry(long stream, long stamp, long position, int type, ByteBuffer meta, int payloadBytes) {
        State state = isManifestCorrupt ? state(stream) : states.get(stream);
        // A stream that never had a checkpoint was dropped, so it has no live records here.
        if (state == null
                || (state.checkpointEnd == Journal.NO_POSITION && !state.isCheckpointLost)
                || stamp < state.minStamp) {
            return false;
        }
        storedRecords++;
        return visitor.onStoredRecord(stream, position, type, meta, payloadBytes);
    }

    void onLogRecord(long position, FileWindow window, ByteBuffer payload) {
        State state = state(window.stream());
        if (position < state.startPosition) {
            return;
        }
        if (position >= state.checkpointEnd) {
            records++;
            visitor.onRecord(window.stream(), position, window.type(), payload);
        } else if (window.metaBytes() > 0) {
            storedRecords++;
            int bytes = payload.remaining();
            payload.limit(payload.position() + window.metaBytes());
            visitor.onStoredRecord(window.stream(), position, window.type(), payload, bytes);
        }
    }

    void onDropInLog(long stream, long position) {
        State state = state(stream);
        if (position < state.checkpointEnd) {
            return;
        }
        state.droppedAt = position;
        state.startPosition = position;
        state.checkpointEnd = Journal.NO_POSITION;
        state.isCorrupt = false;
        state.isCheckpointLost = false;
        visitor.onDropped(stream);
    }

    /**
     * Records of the stream below this position are unreadable. If the checkpoint covers all of them, at most the bodies
     * of messages are lost, and the visitor notices that no record has them.
     */
    void reportCorruption(long stream, long endPosition, String reason) {
        State state = state(stream);
        if (endPosition > state.startPosition && endPosition > state.checkpointEnd) {
            reportCorruption(stream, state, reason);
        }
    }

    /** Reports damage that may affect any stream, also one without records here. */
    void reportUnattributedCorruption(String reason) {
        LOG.error("journal corruption: {}; any replica on this node may lack records", reason);
        hasUnattributedCorruption = true;
    }

    private void reportCorruption(long stream, State state, String reason) {
        if (!state.isCorrupt) {
            state.isCorrupt = true;
            corruptStreams++;
            visitor.onCorruption(stream, reason);
        }
    }

    /** The streams that need a new checkpoint. */
    List<Long> streamsWithLostCheckpoint() {
        List<Long> streams = new ArrayList<>();
        states.forEach((stream, state) -> {
            if (state.isCheckpointLost) {
                streams.add(stream);
            }
        });
        return streams;
    }

    /** The position at which each stream was last dropped in the log. */
    Map<Long, Long> drops() {
        Map<Long, Long> drops = new HashMap<>();
        states.forEach((stream, state) -> {
            if (state.droppedAt != Journal.NO_POSITION) {
                drops.put(stream, state.droppedAt);
            }
        });
        return drops;
    }

    RecoveryReport report(long truncatedBytes) {
        return new RecoveryReport(hasUnattributedCorruption, records, storedRecords, corruptStreams, truncatedBytes);
    }
}
