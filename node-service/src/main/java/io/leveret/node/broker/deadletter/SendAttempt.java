package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One attempt to forward a dead letter, from its read until it is completed or parked. Not thread-safe. */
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

    /** The group in which it was parked, or null in the first attempt. */
    final @Nullable ParkedGroup group;

    /** Whether it is the first in line for its targets, so that it need not wait behind their parked dead letters. */
    final boolean isFirstInLine;

    /** Whether a target has not confirmed an earlier attempt, but may have delivered the message. */
    boolean isResent;

    State state = State.ACTIVE;

    /** The memory that is reserved for the message. */
    long bytes;

    List<TargetQueue> sentTo = List.of();

    /** Whether a copy was withdrawn from a target without a leader, so that its nack does not mean "full". */
    boolean isAborted;

    /** The name of a full target whose copy was discarded in this attempt. */
    @Nullable
    String refusedBy;

    private Set<TargetQueue> remaining;

    SendAttempt(MessageId id, @Nullable ParkedGroup group, boolean isFirstInLine) {
        this.id = id;
        this.group = group;
        this.remaining = group == null ? Set.of() : group.targets;
        this.isFirstInLine = isFirstInLine;
    }

    boolean isActive() {
        return state == State.ACTIVE || state == State.CAUGHT_UP;
    }

    /** Returns the targets to which it has yet to be sent. Empty before it has been routed. */
    Set<TargetQueue> remaining() {
        return remaining;
    }

    /** Must follow {@link #clearRemaining}, because the initial set is shared. */
    void addRemaining(TargetQueue target) {
        if (remaining.isEmpty()) {
            remaining = new HashSet<>();
        }
        if (remaining.add(target)) {
            target.waitingCount++;
        }
    }

    void clearRemaining() {
        remaining.forEach(target -> target.waitingCount--);
        remaining = Set.of();
    }
}
