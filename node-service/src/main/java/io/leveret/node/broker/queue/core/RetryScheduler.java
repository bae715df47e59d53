package io.leveret.node.broker.queue.core;

import io.leveret.model.definition.DelayedRetry;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.RequeueState.Death;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.runtime.NodeClock;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds back requeued messages until their retries are due. The due times are part of the replicated
 * {@link RequeueState}, from which each leader rebuilds its schedule. One timer serves the whole queue.
 *
 * <p>A whole backlog may be retrying, so the schedule has no entry per message. Each block of {@link #BLOCK_IDS}
 * consecutive ids has an entry that is due no later than its first retry. A message that stops retrying early, because
 * it is purged, dropped or taken, may leave a stale entry. The schedule is rebuilt when most of its entries are stale.
 * Owned by the queue's executor.
 */
final class RetryScheduler {
    private static final int BLOCK_IDS = 64;
    private static final int MIN_ENTRIES_TO_REBUILD = 64;

    private final NodeClock clock;
    private final BatchLimits limits;
    private final QueueState state;
    private final LiveMessages live;
    private final ReadySet readySet;
    private final PendingDeadLetters deadLetters;
    private final DeliveryCounter deliveryCounter;
    private final WakeupTimer timer;
    private final DueTimeHeap schedule = new DueTimeHeap();
    private @Nullable DelayedRetry retry;
    private long deliveryLimit = QueueSettings.NOT_COUNTED;

    /** The message with the latest due time, which may no longer be retrying. */
    private MessageId lastId = MessageId.ZERO;

    private long lastDueAtMillis;

    RetryScheduler(
            LeaderDependencies deps,
            ReadySet readySet,
            PendingDeadLetters deadLetters,
            DeliveryCounter deliveryCounter,
            Runnable scheduleTurn) {
        this.clock = deps.clock();
        this.limits = deps.limits();
        this.state = deps.state();
        this.live = state.live();
        this.readySet = readySet;
        this.deadLetters = deadLetters;
        this.deliveryCounter = deliveryCounter;
        this.timer = new WakeupTimer(deps.executor(), clock, scheduleTurn);
    }

    /** Applies the settings, also to the messages that are retrying: none waits longer than the new maximum. */
    void configure(QueueSettings settings) {
        if (Objects.equals(retry, settings.retry()) && deliveryLimit == settings.deliveryLimit()) {
            return;
        }
        retry = settings.retry();
        deliveryLimit = settings.deliveryLimit();
        state.requeueCounts().forEach((epoch, index, stored) -> {
            RequeueState requeues = limitDueTime(stored);
            if (!requeues.equals(stored)) {
                // Replicated, because the next leader would otherwise start the shorter wait again.
                deliveryCounter.set(epoch, index, requeues);
            }
            if (live.isRetrying(epoch, index) || mustWait(requeues)) {
                reschedule(epoch, index);
            }
        });
        rebuildSchedule();
    }

    /** Limits a due time that stems from other settings, or from another clock, to the maximum delay. */
    RequeueState limitDueTime(RequeueState requeues) {
        long latest = retry == null ? RequeueState.NOT_DELAYED : clock.currentTimeMillis() + retry.maxMillis();
        return requeues.dueAtMillis() > latest ? new RequeueState(requeues.count(), latest) : requeues;
    }

    /** Returns the due time after a client's requeue with the given count. */
    long computeDueTime(long count, Settlement settlement) {
        DelayedRetry.Type exempt =
                settlement == Settlement.RETURN ? DelayedRetry.Type.FAILED : DelayedRetry.Type.RETURNED;
        return retry == null || retry.type() == exempt
                ? RequeueState.NOT_DELAYED
                : clock.currentTimeMillis() + retry.delayMillis(count);
    }

    /** Makes an unacked message ready, or holds it back if it is not due. */
    void requeue(long epoch, long index, boolean isRedelivered) {
        RequeueState requeues = state.requeueCounts().get(epoch, index);
        if (!mustWait(requeues)) {
            readySet.requeue(epoch, index, isRedelivered);
        } else if (readySet.holdForRetry(epoch, index)) {
            addToSchedule(epoch, index, requeues.dueAtMillis());
        }
    }

    /** Applies a message's due time, unless the message is unacked. */
    void reschedule(long epoch, long index) {
        if (readySet.take(epoch, index)) {
            requeue(epoch, index, true);
        }
    }

    private boolean mustWait(RequeueState requeues) {
        if (requeues.death() == Death.EXHAUSTED) {
            // An earlier leader did not finish dead-lettering it. The next turn does so.
            return deliveryLimit != QueueSettings.NOT_COUNTED && requeues.count() > deliveryLimit;
        }
        return retry != null && requeues.dueAtMillis() > clock.currentTimeMillis();
    }

    private void addToSchedule(long epoch, long index, long dueAtMillis) {
        updateLast(epoch, index, dueAtMillis);
        // Searches backwards, because the previous message was usually requeued just before.
        for (int distance = 1; distance < BLOCK_IDS; distance++) {
            if (retryAt(epoch, blockStart(index) + Math.floorMod(index - distance, BLOCK_IDS)) <= dueAtMillis) {
                return;
            }
        }
        schedule.add(dueAtMillis, epoch, blockStart(index));
    }

    private void updateLast(long epoch, long index, long dueAtMillis) {
        if (dueAtMillis >= lastDueAtMillis) {
            lastDueAtMillis = dueAtMillis;
            lastId = new MessageId(epoch, index);
        }
    }

    private static long blockStart(long index) {
        return index - index % BLOCK_IDS;
    }

    /** Returns the due time of a message, or {@link LiveMessage#NEVER} if it is not retrying. */
    private long retryAt(long epoch, long index) {
        return live.isRetrying(epoch, index)
                ? state.requeueCounts().get(epoch, index).dueAtMillis()
                : LiveMessage.NEVER;
    }

    /** Makes the due messages ready. Returns true if it stopped at the limit per turn. */
    boolean releaseDue() {
        if (schedule.size() == 0) {
            return false;
        }
        long now = clock.currentTimeMillis();
        for (int remaining = limits.releasesPerTurn(); remaining > 0; ) {
            if (schedule.size() == 0 || schedule.firstDueAtMillis() > now) {
                timer.scheduleAt(schedule.size() == 0 ? LiveMessage.NEVER : schedule.firstDueAtMillis());
                return false;
            }
            remaining -= Math.max(1, advanceFirst(remaining));
        }
        return true;
    }

    /**
     * Releases up to {@code maxCount} messages that are due at the time of the first entry, and moves the entry to its
     * block's next retry. Returns the number of released messages.
     */
    private int advanceFirst(int maxCount) {
        long dueAtMillis = schedule.firstDueAtMillis();
        long epoch = schedule.firstEpoch();
        long start = schedule.firstIndex();
        do {
            schedule.removeFirst();
        } while (schedule.isFirst(dueAtMillis, epoch, start));
        int count = 0;
        long next = LiveMessage.NEVER;
        for (long index = start; index < start + BLOCK_IDS; index++) {
            long retryAt = retryAt(epoch, index);
            if (retryAt <= dueAtMillis && count < maxCount) {
                release(epoch, index);
                count++;
            } else {
                next = Math.min(next, retryAt);
            }
        }
        if (next != LiveMessage.NEVER) {
            schedule.add(next, epoch, start);
        }
        return count;
    }

    private void release(long epoch, long index) {
        if (!state.requeueCounts().get(epoch, index).isDeadLetter()) {
            readySet.requeue(epoch, index, true);
        } else if (readySet.take(epoch, index)) {
            deadLetters.add(epoch, index, QueueEvent.Reason.DELIVERY_LIMIT);
        }
    }

    /** Frees the memory of stale entries, if they are the majority. */
    void compact() {
        if (schedule.size() > 2 * live.retryingCount() + MIN_ENTRIES_TO_REBUILD) {
            rebuildSchedule();
        }
    }

    private void rebuildSchedule() {
        schedule.clear();
        lastDueAtMillis = 0;
        MessageCursor scheduledUpTo = new MessageCursor();
        state.requeueCounts().forEach((epoch, index, requeues) -> {
            if (live.isRetrying(epoch, index)) {
                updateLast(epoch, index, requeues.dueAtMillis());
                if (!scheduledUpTo.isAfter(epoch, index)) {
                    schedule.add(firstRetryAt(epoch, blockStart(index)), epoch, blockStart(index));
                    scheduledUpTo.moveTo(epoch, blockStart(index) + BLOCK_IDS);
                }
            }
        });
    }

    private long firstRetryAt(long epoch, long start) {
        return LongStream.range(start, start + BLOCK_IDS)
                .map(index -> retryAt(epoch, index))
                .reduce(LiveMessage.NEVER, Math::min);
    }

    /** Returns when a retrying message is due. */
    long dueAtMillis(MessageId id) {
        RequeueState requeues = state.requeues(id);
        return requeues.isDeadLetter() ? clock.currentTimeMillis() : requeues.dueAtMillis();
    }

    QueueStatistics.Retries statistics() {
        if (live.retryingCount() == 0) {
            return QueueStatistics.Retries.NONE;
        }
        if (retryAt(lastId.epoch(), lastId.index()) != lastDueAtMillis) {
            rebuildSchedule();
        }
        while (firstRetryAt(schedule.firstEpoch(), schedule.firstIndex()) != schedule.firstDueAtMillis()) {
            advanceFirst(0);
        }
        long first = schedule.firstDueAtMillis();
        return new QueueStatistics.Retries(
                live.retryingCount(),
                live.retryingBytes(),
                first == RequeueState.NOT_DELAYED ? clock.currentTimeMillis() : first,
                dueAtMillis(lastId));
    }

    void close() {
        timer.cancel();
    }
}
