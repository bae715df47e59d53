package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Subscription.Settlement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the acks, rejections and requeues of a queue's consumers, and reports when they are replicated. Owned by the
 * queue's executor. A subscription has at most one report pending.
 */
final class SettlementHandler {
    private final ReadySet readySet;
    private final SettleBatch settleBatch;
    private final MessageRemover remover;
    private final DeliveryCounter deliveryCounter;
    private final QueueCounters counters;
    /** The subscriptions that have requested a report since the last commit. */
    private final List<SubscriptionState> newReports = new ArrayList<>(0);

    private final ArrayDeque<PendingReport> pendingReports = new ArrayDeque<>(0);
    private long deliveryLimit = QueueSettings.NOT_COUNTED;

    private record PendingReport(MessageId logEnd, SubscriptionState subscription) {}

    SettlementHandler(
            ReadySet readySet,
            SettleBatch settleBatch,
            MessageRemover remover,
            DeliveryCounter deliveryCounter,
            QueueCounters counters) {
        this.readySet = readySet;
        this.settleBatch = settleBatch;
        this.remover = remover;
        this.deliveryCounter = deliveryCounter;
        this.counters = counters;
    }

    void configure(QueueSettings settings) {
        deliveryLimit = settings.deliveryLimit();
    }

    /** Settles the deliveries in from..to that are still unsettled. */
    void settle(UnsettledDeliveries deliveries, long from, long to, Settlement settlement) {
        for (int slot = deliveries.slotOf(from); slot < deliveries.end() && deliveries.number(slot) <= to; slot++) {
            if (deliveries.isUnsettled(slot)) {
                settle(deliveries.epoch(slot), deliveries.index(slot), settlement);
                deliveries.settle(slot);
            }
        }
        deliveries.trim();
    }

    /** Settles an unacked message. */
    void settle(long epoch, long index, Settlement settlement) {
        if (settlement == Settlement.REQUEUE) {
            if (deliveryLimit == QueueSettings.NOT_COUNTED
                    || deliveryCounter.increment(epoch, index) <= deliveryLimit) {
                readySet.requeue(epoch, index, true);
                return;
            }
            remover.removeOrDeadLetter(epoch, index, QueueEvent.Reason.DELIVERY_LIMIT);
        } else if (settlement == Settlement.ACK) {
            counters.acked++;
            settleBatch.add(epoch, index, QueueEvent.Reason.ACKED);
        } else {
            remover.removeOrDeadLetter(epoch, index, QueueEvent.Reason.REJECTED);
        }
    }

    /** Requeues a delivery without the redelivered flag. Returns false if it is not unsettled. */
    boolean returnUndelivered(UnsettledDeliveries deliveries, long number) {
        int slot = deliveries.slotOf(number);
        if (slot == deliveries.end() || deliveries.number(slot) != number || !deliveries.isUnsettled(slot)) {
            return false;
        }
        readySet.requeue(deliveries.epoch(slot), deliveries.index(slot), false);
        deliveries.settle(slot);
        deliveries.trim();
        return true;
    }

    /** Notifies the subscriber once its settlements so far are on disk on all in-sync replicas. */
    void reportWhenDurable(SubscriptionState subscription) {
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
