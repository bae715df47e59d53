package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to forward a dead letter, from its read until the targets that it was sent to have responded. A dead
 * letter may have several at a time, for different targets. Not thread-safe.
 */
final class SendAttempt {
    enum State {
        ACTIVE,
        /** Active, and this node has fetched the latest definitions since it found no route. */
        CAUGHT_UP,
        /** Waits for an unresponsive target, and no longer counts against the limit in flight. */
        STALLED,
        /** Stalled, and its memory has moved to the pool's share for stalled queues. */
        CHARGED_AS_STALLED
    }

    final MessageId id;

    /** Whether a sweep has polled it, rather than a target with capacity. */
    final boolean isSweep;

    /** The list from which it was polled, until it is routed. Null for a new dead letter. */
    @Nullable
    WaitingList list;

    State state = State.ACTIVE;

    /** The memory that is reserved for the message. */
    long bytes;

    /** The targets to which it was sent, and whose result is outstanding. */
    final List<TargetQueue> awaited = new ArrayList<>(1);

    /** The name of a full target whose copy was discarded in this attempt. */
    @Nullable
    String refusedBy;

    SendAttempt(MessageId id, @Nullable WaitingList list, boolean isSweep) {
        this.id = id;
        this.list = list;
        this.isSweep = isSweep;
    }

    boolean isActive() {
        return state == State.ACTIVE || state == State.CAUGHT_UP;
    }

    /** Whether the dead letter has left its list since it was polled, because another attempt has handled it. */
    boolean isObsolete() {
        return list != null && !list.contains(id);
    }
}
