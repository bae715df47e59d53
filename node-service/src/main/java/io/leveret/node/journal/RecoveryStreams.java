package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the state of each stream during recovery, and dispatches each record to the matching visitor method. Readable
 * records always reach the visitor, even in a corrupt stream.
 */
final class RecoveryStreams {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryStreams.class);

    private static final class State {
        /** The checkpoint covers the records below this position. */
        long checkpointEnd = Journal.NO_POSITION;
        /** Records below this position belong to an earlier, dropped stream with the same number. */
        long startPosition = Journal.NO_POSITION;

        /** Segment records that were copied before this log position belong to an earlier stream with the same id. */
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

    /** Reports a corrupt manifest: any stream may have lost its last checkpoint. Must be called first. */
    void onManifestCorrupt(String reason) {
        isManifestCorrupt = true;
        reportUnattributedCorruption(reason);
    }

    /** Called when the manifest records that the stream was dropped at this position. */
    void onDropInManifest(long stream, long position) {
        State state = state(stream);
        state.droppedAt = position;
        state.startPosition = position;
    }

    /** Passes a stream's checkpoint to the visitor. The two positions are documented in {@link State}. */
    void onCheckpoint(long stream, long checkpointEnd, long minStamp, CheckpointReader content) {
        State state = state(stream);
        state.checkpointEnd = checkpointEnd;
        state.minStamp = minStamp;
        visitor.onCheckpoint(stream, content);
    }

    /** Called when a stream's checkpoint is unreadable. All of its records in the log are then replayed. */
    void onCheckpointLost(long stream, long minStamp) {
        State state = state(stream);
        state.minStamp = minStamp;
        if (!state.isCheckpointLost) {
            markCheckpointLost(stream, state);
        }
    }

    /** Replays a segment index entry and returns whether it is live. {@code stamp} is the log end at copy time. */
    boolean onSegmentEntry(long stream, long stamp, long position, int type, ByteBuffer meta, int payloadBytes) {
        State state = isManifestCorrupt ? state(stream) : states.get(stream);
        // A stream without a checkpoint has been deleted, so its records in the segments are not live.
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
     * Reports that records of the stream below this position are unreadable. Ignored if the checkpoint covers them:
     * then only message bodies can be lost, which the visitor detects because it receives no record for those messages.
     */
    void reportCorruption(long stream, long endPosition, String reason) {
        State state = state(stream);
        if (endPosition > state.startPosition && endPosition > state.checkpointEnd) {
            reportCorruption(stream, state, reason);
        }
    }

    /** Reports corruption that may affect any stream, including streams with no records in the journal. */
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
