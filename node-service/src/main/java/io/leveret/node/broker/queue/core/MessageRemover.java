package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.DelayHeader;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Removes messages that were not acked: expired ones, rejected ones, and those over the length limit. With a
 * dead-letter exchange they go there first. Only the first message of a queue expires, so that one timer is enough.
 * Only the leader decides; mirrors get the Settled event.
 *
 * <p>A message with a TTL of 0 may still be delivered in the turn after its publish: a message that came since the last
 * turn does not expire before deliveries were tried.
 */
final class MessageRemover {
    /** The most messages that one turn may expire or drop, so that other queues are served, too. */
    private static final int TURN_MAX = 1024;

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final ReadySet ready;
    private final SettleBatch settled;
    private final DeadLetterForwarder deadLetters;
    private final Runnable planTurn;
    /** The last message at the end of the previous turn. */
    private final MessageCursor seen = new MessageCursor();

    private QueueSettings settings;
    private @Nullable Cancellable timer;
    private long timerAtMillis;

    MessageRemover(
            SerialExecutor executor,
            NodeClock clock,
            ReadySet ready,
            SettleBatch settled,
            DeadLetterForwarder deadLetters,
            QueueSettings settings,
            Runnable planTurn) {
        this.executor = executor;
        this.clock = clock;
        this.ready = ready;
        this.settled = settled;
        this.deadLetters = deadLetters;
        this.settings = settings;
        this.planTurn = planTurn;
    }

    void configure(QueueSettings newSettings) {
        settings = newSettings;
    }

    /** The time when a message expires that is published now. The shorter TTL of message and queue counts. */
    long deadline(Message message) {
        if (settings.isForDelays()) {
            // Its own TTL begins when it has reached its queue.
            return after(DelayHeader.millis(MessageProperties.of(message).headers()));
        }
        long ttl = settings.messageTtlMillis();
        if (hasProperty(message, Property.EXPIRATION)) {
            String text = MessageProperties.of(message).expiration();
            if (text != null) {
                ttl = Math.min(ttl, millis(text));
            }
        }
        return after(ttl);
    }

    private long after(long millis) {
        if (millis == Long.MAX_VALUE) {
            return LiveMessage.NEVER;
        }
        long deadline = clock.currentTimeMillis() + millis;
        return deadline < millis ? LiveMessage.NEVER : deadline; // the sum overflows for a very large TTL
    }

    /**
     * The TTL in this text, or no limit if it is invalid. The channel refuses an invalid expiration, so it can only
     * arrive in another way.
     */
    private static long millis(String text) {
        try {
            long millis = Long.parseLong(text);
            return millis < 0 ? QueueSettings.UNLIMITED : millis;
        } catch (NumberFormatException e) {
            return QueueSettings.UNLIMITED;
        }
    }

    int priority(Message message) {
        if (settings.priorityMax() == 0 || !hasProperty(message, Property.PRIORITY)) {
            return 0;
        }
        return Math.max(
                0,
                Math.min(settings.priorityMax(), MessageProperties.of(message).priority()));
    }

    /** Checks the flags first, because most messages lack these properties, and reading the properties costs more. */
    private static boolean hasProperty(Message message, Property property) {
        byte[] header = message.header();
        int flags = header.length < 2 ? 0 : ((header[0] & 0xff) << 8) | (header[1] & 0xff);
        return (flags & (1 << (15 - property.ordinal()))) != 0;
    }

    /** Removes an unacked message, or sends it to the dead-letter exchange first. */
    void leave(long epoch, long index, QueueEvent.Reason why) {
        if (settings.isDeadLettering()) {
            deadLetters.add(epoch, index, why);
        } else {
            settled.add(epoch, index, why);
            deadLetters.dropped(why);
        }
    }

    /**
     * Removes expired messages from the head, or from everywhere if each has a time of its own.
     *
     * @param isBeforeDelivery whether only messages of the previous turn may expire
     * @return whether there may be more than one turn removes
     */
    boolean expire(boolean isBeforeDelivery) {
        if (settings.isForDelays()) {
            return !deadLetters.isFull() && expireDue() == TURN_MAX;
        }
        int left = TURN_MAX;
        while (left > 0
                && !deadLetters.isFull()
                && ready.hasFirst()
                && ready.deadline() != LiveMessage.NEVER
                && ready.deadline() <= clock.currentTimeMillis()
                && !(isBeforeDelivery && seen.isBefore(ready.first()))) {
            takeFirst(QueueEvent.Reason.EXPIRED);
            left--;
        }
        return left == 0;
    }

    private int expireDue() {
        List<MessageId> due = ready.due().take(clock.currentTimeMillis(), TURN_MAX);
        due.forEach(each -> leave(each.epoch(), each.index(), QueueEvent.Reason.EXPIRED));
        return due.size();
    }

    /** Whether the first message has expired and waits for its dead-letter target. It must not be delivered. */
    boolean isHeadExpired() {
        return ready.deadline() != LiveMessage.NEVER
                && ready.deadline() <= clock.currentTimeMillis()
                && !seen.isBefore(ready.first());
    }

    /** Whether the first message expires or is dropped unless this turn delivers it. */
    boolean isHeadLeaving() {
        return ready.deadline() <= clock.currentTimeMillis()
                || (mayDropHead() && !settings.allows(ready.count(), ready.bytes()));
    }

    /** With at-least-once dead-lettering, messages are dropped no faster than the targets accept them. */
    boolean mayDropHead() {
        return settings.overflow() == QueueSettings.Overflow.DROP_HEAD
                && !(settings.isAtLeastOnce() && deadLetters.isFull());
    }

    /**
     * Removes messages from the head until the queue is within its length limit.
     *
     * @return whether there may be more than one turn removes
     */
    boolean dropHead() {
        int left = TURN_MAX;
        while (left > 0
                && settings.overflow() == QueueSettings.Overflow.DROP_HEAD
                && !settings.allows(ready.count(), ready.bytes())
                && !deadLetters.isFull()
                && ready.hasFirst()) {
            takeFirst(QueueEvent.Reason.OVERFLOW);
            left--;
        }
        return left == 0;
    }

    private void takeFirst(QueueEvent.Reason why) {
        long epoch = ready.first().epoch;
        long index = ready.first().index;
        ready.takeFirst();
        leave(epoch, index, why);
    }

    /** Ends a turn. The arguments are the id of the newest message. */
    void endTurn(long lastEpoch, long lastIndex) {
        seen.moveTo(lastEpoch, lastIndex);
        deadLetters.send();
        long next = nextDeadline();
        if (next != LiveMessage.NEVER) {
            schedule(next);
        }
    }

    private long nextDeadline() {
        if (settings.isForDelays()) {
            // Otherwise the next dead letter that arrives starts a turn.
            return deadLetters.isFull() ? LiveMessage.NEVER : ready.due().earliestDeadline();
        }
        return ready.hasFirst() ? ready.deadline() : LiveMessage.NEVER;
    }

    private void schedule(long atMillis) {
        if (timer != null && timerAtMillis <= atMillis) {
            return;
        }
        stop();
        timerAtMillis = atMillis;
        long delay = Math.max(1, atMillis - clock.currentTimeMillis());
        timer = executor.schedule(
                () -> {
                    timer = null;
                    planTurn.run();
                },
                Math.min(delay, Long.MAX_VALUE / 2_000_000) * 1_000_000);
    }

    /** Stops the timer. */
    void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
