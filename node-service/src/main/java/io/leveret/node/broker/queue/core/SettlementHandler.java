package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.RequeueState.Death;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionOptions.Purpose;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the acks, rejections and requeues of a queue's consumers, and reports when they are replicated. Owned by the
 * queue's executor. A subscription has at most one report pending.
 */
final class SettlementHandler {
    private final RetryScheduler retries;
    private final SettleBatch settleBatch;
    private final PendingDeadLetters deadLetters;
    private final DeliveryCounter deliveryCounter;
    private final QueueCounters counters;
    private final FlowObserver flow;
    /** The subscriptions that have requested a report since the last commit. */
    private final List<SubscriptionState> newReports = new ArrayList<>(0);

    private final ArrayDeque<PendingReport> pendingReports = new ArrayDeque<>(0);
    private long deliveryLimit = QueueSettings.NOT_COUNTED;

    private record PendingReport(MessageId logEnd, SubscriptionState subscription) {}

    SettlementHandler(
            RetryScheduler retries,
            SettleBatch settleBatch,
            PendingDeadLetters deadLetters,
            DeliveryCounter deliveryCounter,
            QueueCounters counters,
            FlowObserver flow) {
        this.retries = retries;
        this.settleBatch = settleBatch;
        this.deadLetters = deadLetters;
        this.deliveryCounter = deliveryCounter;
        this.counters = counters;
        this.flow = flow;
    }

    void configure(QueueSettings settings) {
        deliveryLimit = settings.deliveryLimit();
    }

    /** Settles the deliveries in from..to that are still unsettled. */
    void settle(SubscriptionState subscription, long from, long to, Settlement settlement) {
        UnsettledDeliveries deliveries = subscription.deliveries();
        int heldBefore = deliveries.count();
        for (int slot = deliveries.slotOf(from); slot < deliveries.end() && deliveries.number(slot) <= to; slot++) {
            if (deliveries.isUnsettled(slot)) {
                settle(deliveries.epoch(slot), deliveries.index(slot), settlement, subscription.options());
                if (settlement.isRequeue()) {
                    flow.onRequeued(
                            subscription.options(), new MessageId(deliveries.epoch(slot), deliveries.index(slot)));
                }
                deliveries.settle(slot);
            }
        }
        deliveries.trim();
        if (deliveries.count() < heldBefore) {
            flow.onSettled(subscription, settlement);
        }
    }

    /** Settles an unacked message. */
    void settle(long epoch, long index, Settlement settlement, SubscriptionOptions options) {
        if (settlement.isRequeue()) {
            requeue(epoch, index, settlement, options);
        } else if (settlement == Settlement.ACK) {
            counters.acked++;
            settleBatch.add(epoch, index, options.ackOutcome());
        } else {
            deadLetters.add(epoch, index, QueueEvent.Reason.REJECTED);
        }
    }

    private void requeue(long epoch, long index, Settlement settlement, SubscriptionOptions options) {
        if (deliveryLimit == QueueSettings.NOT_COUNTED
                || options.purpose() == Purpose.MOVE
                || settlement == Settlement.RELEASE) {
            retries.requeue(epoch, index, true);
            return;
        }
        long count = deliveryCounter.count(epoch, index) + 1;
        if (count > deliveryLimit) {
            deliveryCounter.set(epoch, index, new RequeueState(count, Death.EXHAUSTED));
            deadLetters.add(epoch, index, QueueEvent.Reason.DELIVERY_LIMIT);
        } else {
            deliveryCounter.set(epoch, index, new RequeueState(count, dueTime(count, settlement, options)));
            retries.requeue(epoch, index, true);
        }
    }

    /** MQTT requires the order of a session, which a delay would change. */
    private long dueTime(long count, Settlement settlement, SubscriptionOptions options) {
        return options.purpose() == Purpose.CLIENT && !options.isMqttSession()
                ? retries.computeDueTime(count, settlement)
                : RequeueState.NOT_DELAYED;
    }

    /** Repeats a requeue that an earlier leader has not replicated. Idempotent. */
    void repeat(Claim.Requeue requeue, SubscriptionOptions options) {
        long count = requeue.count();
        RequeueState requeues = count > deliveryLimit
                ? new RequeueState(count, Death.EXHAUSTED)
                : new RequeueState(count, dueTime(count, requeue.settlement(), options));
        restore(requeue.id(), requeues);
    }

    /** Gives a message a state that it had elsewhere, unless it has been requeued as often here. */
    void restore(MessageId id, RequeueState requeues) {
        if (deadLetters.find(id) != null || deadLetters.restore(id, requeues)) {
            return;
        }
        long count = deliveryCounter.count(id.epoch(), id.index());
        if (count != QueueSettings.NOT_COUNTED && count < requeues.count()) {
            deliveryCounter.set(id.epoch(), id.index(), retries.limitDueTime(requeues));
            retries.reschedule(id.epoch(), id.index());
        }
    }

    /** Requeues a delivery without the redelivered flag. Returns false if it is not unsettled. */
    boolean returnUndelivered(UnsettledDeliveries deliveries, long number) {
        int slot = deliveries.slotOf(number);
        if (slot == deliveries.end() || deliveries.number(slot) != number || !deliveries.isUnsettled(slot)) {
            return false;
        }
        retries.requeue(deliveries.epoch(slot), deliveries.index(slot), false);
        deliveries.settle(slot);
        deliveries.trim();
        return true;
    }

    /** Notifies the subscriber once its settlements so far are on disk on all in-sync replicas. */
    void reportWhenDurable(SubscriptionState subscription) {
        deliveryCounter.flush();
        settleBatch.flush();
        newReports.add(subscription);
    }

    void onCommitted(MessageId durable, MessageId logEnd) {
        if (!newReports.isEmpty()) {
            newReports.forEach(subscription -> pendingReports.add(new PendingReport(logEnd, subscription)));
            newReports.clear();
        }
        while (!pendingReports.isEmpty() && pendingReports.element().logEnd.compareTo(durable) <= 0) {
            SubscriptionState subscription = pendingReports.remove().subscription;
            subscription.runAfterDeliveries(subscription.subscriber()::onSettlementsDurable);
        }
    }
}
