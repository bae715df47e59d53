package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;

/**
 * Back-pressure for expiry and overflow, which no client's confirms slow down. Limits the removals that are not
 * committed, because every replica holds their events until then. Each uncommitted publish allows one more, so the
 * removals keep up with any publisher. Deterministic. Owned by the queue's executor.
 */
final class RemovalWindow {
    /** The window grows with the backlog, so that the windows of many queues together remain a fraction of theirs. */
    private static final int BACKLOG_DIVISOR = 64;

    private static final int MAX_TURNS = 16;

    private final int removalsPerTurn;
    private final LiveMessages live;

    /** The uncommitted removals, minus the uncommitted publishes. */
    private long balance;

    /** The part of the balance that is committed with {@link #markedEvent}. */
    private long markedBalance;

    private MessageId markedEvent = MessageId.ZERO;
    private boolean hasNewRemovals;

    RemovalWindow(int removalsPerTurn, LiveMessages live) {
        this.removalsPerTurn = removalsPerTurn;
        this.live = live;
    }

    long size() {
        return Math.max(removalsPerTurn, Math.min((long) MAX_TURNS * removalsPerTurn, live.count() / BACKLOG_DIVISOR));
    }

    /** Returns how many messages a turn may remove. */
    int allowance() {
        return (int) Math.max(0, Math.min(size() - balance, Math.max(removalsPerTurn, -balance)));
    }

    void onPublished() {
        balance--;
    }

    void onRemoved() {
        balance++;
        hasNewRemovals = true;
    }

    /** Whether there are removals that {@link #onCommitted} has not seen. */
    boolean hasNewRemovals() {
        return hasNewRemovals;
    }

    /** Returns whether the window was full, and has room again. */
    boolean onCommitted(MessageId committed, MessageId logEnd) {
        hasNewRemovals = false;
        if (markedEvent.compareTo(committed) > 0) {
            return false;
        }
        boolean wasFull = allowance() == 0;
        balance = logEnd.compareTo(committed) <= 0 ? 0 : balance - markedBalance;
        markedBalance = balance;
        markedEvent = logEnd;
        return wasFull && allowance() > 0;
    }
}
