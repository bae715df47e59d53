package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.DelayHeader;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.runtime.NodeClock;
import java.util.List;

/**
 * Removes messages that expire, are rejected or exceed the length limit, dead-lettering them first if the queue has a
 * dead-letter exchange. Except in delay queues, only the head message expires, so one timer is enough. Runs only on the
 * leader; mirrors receive the Settled event.
 *
 * <p>A newly published message does not expire before the leader has tried to deliver it, so a message with a TTL of 0
 * can still be delivered.
 */
final class MessageRemover {
    private final NodeClock clock;
    private final BatchLimits limits;
    private final QueueState state;
    private final ReadySet readySet;
    private final SettleBatch settleBatch;
    private final DeadLetterForwarder deadLetters;
    private final WakeupTimer timer;
    /** The id of the newest message when the previous turn of the delivery loop ended. */
    private final MessageCursor previousTurnEnd = new MessageCursor();

    private QueueSettings settings;

    MessageRemover(
            LeaderDependencies deps,
            ReadySet readySet,
            SettleBatch settleBatch,
            DeadLetterForwarder deadLetters,
            QueueSettings settings,
            Runnable scheduleTurn) {
        this.clock = deps.clock();
        this.limits = deps.limits();
        this.state = deps.state();
        this.readySet = readySet;
        this.settleBatch = settleBatch;
        this.deadLetters = deadLetters;
        this.settings = settings;
        this.timer = new WakeupTimer(deps.executor(), clock, scheduleTurn);
    }

    void configure(QueueSettings newSettings) {
        settings = newSettings;
    }

    /** Returns the expiry time of a message published now, using the lower of the message and queue TTLs. */
    long computeDeadline(Message message) {
        if (settings.isDelayQueue()) {
            // The message's own TTL only starts when it reaches its destination queue.
            return deadlineAfter(
                    DelayHeader.millis(MessageProperties.of(message).headers()));
        }
        long ttl = settings.messageTtlMillis();
        if (hasProperty(message, Property.EXPIRATION)) {
            String text = MessageProperties.of(message).expiration();
            if (text != null) {
                ttl = Math.min(ttl, parseTtl(text));
            }
        }
        return deadlineAfter(ttl);
    }

    private long deadlineAfter(long millis) {
        if (millis == Long.MAX_VALUE) {
            return LiveMessage.NEVER;
        }
        long deadline = clock.currentTimeMillis() + millis;
        return deadline < millis ? LiveMessage.NEVER : deadline; // the sum overflows for a very large TTL
    }

    /** Parses a TTL; an invalid one means unlimited. Channels validate TTLs, but other publishers may not. */
    private static long parseTtl(String text) {
        try {
            long millis = Long.parseLong(text);
            return millis < 0 ? QueueSettings.UNLIMITED : millis;
        } catch (NumberFormatException e) {
            return QueueSettings.UNLIMITED;
        }
    }

    int priority(Message message) {
        if (settings.maxPriority() == 0 || !hasProperty(message, Property.PRIORITY)) {
            return 0;
        }
        return Math.max(
                0,
                Math.min(settings.maxPriority(), MessageProperties.of(message).priority()));
    }

    /** Tests a property's presence flag, which avoids parsing the header of the many messages that lack it. */
    private static boolean hasProperty(Message message, Property property) {
        byte[] header = message.header();
        int flags = header.length < 2 ? 0 : ((header[0] & 0xff) << 8) | (header[1] & 0xff);
        return (flags & (1 << (15 - property.ordinal()))) != 0;
    }

    /** Removes an unacked message, or sends it to the dead-letter exchange first. */
    void removeOrDeadLetter(long epoch, long index, QueueEvent.Reason reason) {
        if (settings.hasDeadLetterExchange()) {
            deadLetters.add(epoch, index, reason, attempts(epoch, index, reason));
        } else {
            settleBatch.add(epoch, index, reason);
            deadLetters.onDropped(reason);
        }
    }

    /** Returns the number of deliveries: each ended in a requeue, except one that ended in a rejection. */
    private long attempts(long epoch, long index, QueueEvent.Reason reason) {
        return settings.retry() == null
                ? 0
                : state.requeueCounts().get(epoch, index).count() + (reason == QueueEvent.Reason.REJECTED ? 1 : 0);
    }

    /**
     * Removes expired messages from the head or, in a delay queue, from anywhere. If {@code isBeforeDelivery}, keeps
     * new messages that have had no delivery attempt. Returns true if it stopped at the limit per turn.
     */
    boolean expire(boolean isBeforeDelivery) {
        if (settings.isDelayQueue()) {
            return !deadLetters.isFull() && expireDue() == limits.removalsPerTurn();
        }
        int remaining = limits.removalsPerTurn();
        while (remaining > 0
                && !deadLetters.isFull()
                && readySet.hasFirst()
                && readySet.deadline() != LiveMessage.NEVER
                && readySet.deadline() <= clock.currentTimeMillis()
                && !(isBeforeDelivery && previousTurnEnd.isBefore(readySet.first()))) {
            removeHead(QueueEvent.Reason.EXPIRED);
            remaining--;
        }
        return remaining == 0;
    }

    private int expireDue() {
        List<MessageId> due = readySet.deadlineScanner().takeDue(clock.currentTimeMillis(), limits.removalsPerTurn());
        due.forEach(id -> removeOrDeadLetter(id.epoch(), id.index(), QueueEvent.Reason.EXPIRED));
        return due.size();
    }

    /** Whether the head message has expired but is waiting to be dead-lettered. It must not be delivered. */
    boolean isHeadExpired() {
        return readySet.deadline() != LiveMessage.NEVER
                && readySet.deadline() <= clock.currentTimeMillis()
                && !previousTurnEnd.isBefore(readySet.first());
    }

    /** Whether the head message will expire or be dropped unless it is delivered right now. */
    boolean isHeadAboutToBeRemoved() {
        return readySet.deadline() <= clock.currentTimeMillis() || (mayDropHead() && isTooLong());
    }

    private boolean isTooLong() {
        return !settings.allows(readySet.queuedCount(), readySet.queuedBytes());
    }

    /** Whether one more message would be within the length limits. */
    boolean fits(Message message) {
        return settings.allows(readySet.queuedCount() + 1, readySet.queuedBytes() + message.body().length);
    }

    /** Whether overflow may drop the head message. Not while the at-least-once dead-letter backlog is full. */
    boolean mayDropHead() {
        return settings.overflow() == QueueSettings.Overflow.DROP_HEAD
                && !(settings.isAtLeastOnce() && deadLetters.isFull());
    }

    /** Drops head messages while the queue is too long. Returns true if it stopped at the removal limit. */
    boolean dropHead() {
        int remaining = limits.removalsPerTurn();
        while (remaining > 0
                && settings.overflow() == QueueSettings.Overflow.DROP_HEAD
                && isTooLong()
                && !deadLetters.isFull()
                && dropOldest()) {
            remaining--;
        }
        return remaining == 0;
    }

    /** Drops the first ready message, or an older retrying one. Returns false if there is neither. */
    private boolean dropOldest() {
        MessageId retrying = readySet.takeRetryingBeforeFirst();
        if (retrying != null) {
            removeOrDeadLetter(retrying.epoch(), retrying.index(), QueueEvent.Reason.OVERFLOW);
        } else if (readySet.hasFirst()) {
            removeHead(QueueEvent.Reason.OVERFLOW);
        } else {
            return false;
        }
        return true;
    }

    private void removeHead(QueueEvent.Reason reason) {
        long epoch = readySet.first().epoch;
        long index = readySet.first().index;
        readySet.takeFirst();
        removeOrDeadLetter(epoch, index, reason);
    }

    /** Lets the messages up to this id expire before a delivery. */
    void markAttempted(long epoch, long index) {
        if (!previousTurnEnd.isAfter(epoch, index)) {
            previousTurnEnd.moveTo(epoch, index);
        }
    }

    /** Sends dead letters and schedules the expiry timer. Messages up to this id have had a delivery attempt. */
    void endTurn(long lastEpoch, long lastIndex) {
        markAttempted(lastEpoch, lastIndex);
        deadLetters.sendWaiting();
        timer.scheduleAt(nextDeadline());
    }

    private long nextDeadline() {
        if (settings.isDelayQueue()) {
            // No timer is needed while the dead-letter backlog is full: the next commit triggers a check.
            return deadLetters.isFull()
                    ? LiveMessage.NEVER
                    : readySet.deadlineScanner().earliestDeadline();
        }
        return readySet.hasFirst() ? readySet.deadline() : LiveMessage.NEVER;
    }

    void close() {
        timer.cancel();
    }
}
