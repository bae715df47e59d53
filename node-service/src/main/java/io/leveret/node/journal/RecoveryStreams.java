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
        long through = Journal.NOWHERE;
        /** Records below this position belong to an earlier, dropped stream of this number. */
        long born = Journal.NOWHERE;

        /** Copies with an older stamp belong to an earlier stream of this number, too. */
        long since = Journal.NOWHERE;

        long droppedAt = Journal.NOWHERE;
        boolean isCheckpointLost;
        boolean isDamaged;
    }

    private final RecoveryVisitor visitor;
    private final Map<Long, State> states = new HashMap<>();
    private boolean isManifestDamaged;
    private boolean isWholeDamaged;
    private long records;
    private long stored;
    private int damagedStreams;

    RecoveryStreams(RecoveryVisitor visitor) {
        this.visitor = visitor;
    }

    private State state(long stream) {
        State state = states.get(stream);
        if (state == null) {
            state = new State();
            states.put(stream, state);
            if (isManifestDamaged) {
                loseCheckpoint(stream, state);
            }
        }
        return state;
    }

    private void loseCheckpoint(long stream, State state) {
        state.isCheckpointLost = true;
        damage(stream, state, "its last checkpoint is unreadable");
        visitor.checkpointLost(stream);
    }

    /** The last checkpoint of any stream may be lost. Called before everything else. */
    void manifestDamaged(String why) {
        isManifestDamaged = true;
        damageAll(why);
    }

    /** The manifest says that the stream was dropped at this position. */
    void droppedBefore(long stream, long position) {
        State state = state(stream);
        state.droppedAt = position;
        state.born = position;
    }

    /**
     * The stream has a checkpoint.
     *
     * @param through the checkpoint covers the records of the stream below this position
     * @param since copies in segments with an older stamp belong to an earlier, dropped stream of this number
     */
    void checkpoint(long stream, long through, long since, CheckpointReader content) {
        State state = state(stream);
        state.through = through;
        state.since = since;
        visitor.checkpoint(stream, content);
    }

    /** The stream had a checkpoint, which is unreadable. All of its records that are in the log are visited again. */
    void checkpointLost(long stream, long since) {
        State state = state(stream);
        state.since = since;
        if (!state.isCheckpointLost) {
            loseCheckpoint(stream, state);
        }
    }

    /** An entry of a segment's index. The stamp is the end of the log at the time of the copy. */
    boolean inSegment(long stream, long stamp, long position, int type, ByteBuffer meta, int payloadBytes) {
        State state = isManifestDamaged ? state(stream) : states.get(stream);
        // A stream that never had a checkpoint was dropped, so it has no live records here.
        if (state == null || (state.through == Journal.NOWHERE && !state.isCheckpointLost) || stamp < state.since) {
            return false;
        }
        stored++;
        return visitor.stored(stream, position, type, meta, payloadBytes);
    }

    void inLog(long position, FileWindow window, ByteBuffer payload) {
        State state = state(window.stream());
        if (position < state.born) {
            return;
        }
        if (position >= state.through) {
            records++;
            visitor.record(window.stream(), position, window.type(), payload);
        } else if (window.metaBytes() > 0) {
            stored++;
            int bytes = payload.remaining();
            payload.limit(payload.position() + window.metaBytes());
            visitor.stored(window.stream(), position, window.type(), payload, bytes);
        }
    }

    void drop(long stream, long position) {
        State state = state(stream);
        if (position < state.through) {
            return;
        }
        state.droppedAt = position;
        state.born = position;
        state.through = Journal.NOWHERE;
        state.isDamaged = false;
        state.isCheckpointLost = false;
        visitor.dropped(stream);
    }

    /**
     * Records of the stream below this position are unreadable. If the checkpoint covers all of them, at most the bodies
     * of messages are lost, and the visitor notices that no record has them.
     */
    void damage(long stream, long below, String why) {
        State state = state(stream);
        if (below > state.born && below > state.through) {
            damage(stream, state, why);
        }
    }

    /** Reports damage that may affect any stream, also one without records here. */
    void damageAll(String why) {
        LOG.error("journal corruption: {}; any replica on this node may lack records", why);
        isWholeDamaged = true;
    }

    private void damage(long stream, State state, String why) {
        if (!state.isDamaged) {
            state.isDamaged = true;
            damagedStreams++;
            visitor.damaged(stream, why);
        }
    }

    /** The streams that need a new checkpoint. */
    List<Long> withoutCheckpoint() {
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
            if (state.droppedAt != Journal.NOWHERE) {
                drops.put(stream, state.droppedAt);
            }
        });
        return drops;
    }

    RecoveryReport report(long cutBytes) {
        return new RecoveryReport(isWholeDamaged, records, stored, damagedStreams, cutBytes);
    }
}
