package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.Subscription.Settlement;

/** Passes the requests of a queue's subscriptions to its leader's components. Owned by the queue's executor. */
final class SubscriptionHandler implements SubscriptionState.Owner {
    private final LeaderComponents components;
    private final ConsumerRegistry consumers;
    private final DeliveryLoop loop;
    private final QueueDeletionListener deletionListener;

    SubscriptionHandler(LeaderComponents components, DeliveryLoop loop, QueueDeletionListener deletionListener) {
        this.components = components;
        this.consumers = components.consumers;
        this.loop = loop;
        this.deletionListener = deletionListener;
    }

    @Override
    public void onBatchStarted(SubscriptionState subscription) {
        loop.onBatchStarted(subscription);
    }

    @Override
    public void onHandedOver(long reservedBytes) {
        components.readAhead.addInFlight(-reservedBytes);
    }

    @Override
    public void onCapacityChanged(SubscriptionState subscription) {
        if (subscription.isOpen() && !loop.isClosed()) {
            consumers.scheduler().activate(subscription);
            loop.scheduleTurn();
        }
    }

    @Override
    public void settle(SubscriptionState subscription, long from, long to, Settlement settlement) {
        components.settlements.settle(subscription, from, to, settlement);
        afterSettlement(subscription);
    }

    private void afterSettlement(SubscriptionState subscription) {
        if (!subscription.isOpen() && subscription.unsettledCount() == 0) {
            consumers.remove(subscription);
        }
        onCapacityChanged(subscription);
        loop.scheduleTurn();
    }

    @Override
    public void returnUndelivered(SubscriptionState subscription, long number) {
        if (components.settlements.returnUndelivered(subscription.deliveries(), number)) {
            afterSettlement(subscription);
        }
    }

    @Override
    public void requestSettlementReport(SubscriptionState subscription) {
        components.settlements.reportWhenDurable(subscription);
    }

    @Override
    public long requeueCount(long epoch, long index) {
        return components.deliveryCounter.count(epoch, index);
    }

    @Override
    public boolean hasCompetitor(SubscriptionState subscription) {
        return consumers.subscriptions().stream()
                .anyMatch(other -> other != subscription
                        && other.isOpen()
                        && other.isActive()
                        && !other.options().isPassive());
    }

    @Override
    public void onCancelled(SubscriptionState subscription) {
        boolean wasLast = consumers.cancel(subscription);
        afterSettlement(subscription);
        if (wasLast) {
            components.expiry.recordUse();
            deletionListener.onLastConsumerLeft();
        }
    }
}
