package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of a queue. Admits them, and chooses the single active consumer. A passive subscription, which
 * serves basic.get, does not count as a consumer.
 */
final class ConsumerRegistry {
    /** All consumers, in the order of their subscription. */
    private final Set<SubscriptionState> consumers = new LinkedHashSet<>();
    /** All subscriptions that may have unsettled deliveries, including cancelled and passive ones. */
    private final Set<SubscriptionState> all = new LinkedHashSet<>();

    private final DeliveryScheduler scheduler = new DeliveryScheduler();
    /** Bridges that fetch messages for these consumers. Null without any, as for most queues. */
    private @Nullable Set<Runnable> watching;

    private boolean isSingleActive;

    ConsumerRegistry(boolean isSingleActive) {
        this.isSingleActive = isSingleActive;
    }

    DeliveryScheduler scheduler() {
        return scheduler;
    }

    /**
     * Checks whether a new subscription is allowed.
     *
     * @throws SubscriptionRefusedException if this or another consumer is exclusive
     */
    void admit(SubscriptionOptions options) {
        if (options.isPassive()) {
            return;
        }
        if (isSingleActive && options.isExclusive()) {
            throw new SubscriptionRefusedException("exclusive use of a queue that chooses its consumer");
        }
        if (consumers.isEmpty()) {
            return;
        }
        if (options.isExclusive() || consumers.iterator().next().options().isExclusive()) {
            throw new SubscriptionRefusedException("the queue is in exclusive use");
        }
    }

    void add(SubscriptionState subscription) {
        all.add(subscription);
        if (!subscription.options().isPassive()) {
            consumers.add(subscription);
            subscription.isChosen = !isSingleActive || consumers.size() == 1;
            scheduler.add(subscription);
        }
    }

    /**
     * The subscription gets no more deliveries.
     *
     * @return whether it was the last consumer
     */
    boolean cancel(SubscriptionState subscription) {
        if (!consumers.remove(subscription)) {
            return false;
        }
        scheduler.remove(subscription);
        if (isSingleActive && subscription.isChosen) {
            choose();
        }
        Set<Runnable> told = watching;
        if (told != null && consumers.stream().allMatch(each -> each.priority() < 0)) {
            watching = null;
            told.forEach(Runnable::run);
        }
        return consumers.isEmpty();
    }

    /** Removes a closed subscription. */
    void remove(SubscriptionState subscription) {
        all.remove(subscription);
    }

    void setSingleActive(boolean isSingleActive) {
        this.isSingleActive = isSingleActive;
        choose();
    }

    /**
     * Chooses the single active consumer. The current one stays. If it is gone, the first consumer with the highest
     * priority follows.
     */
    private void choose() {
        SubscriptionState active = null;
        for (SubscriptionState each : consumers) {
            boolean isBetter = active == null
                    || (each.isChosen && !active.isChosen)
                    || (each.isChosen == active.isChosen && each.priority() > active.priority());
            active = isBetter ? each : active;
        }
        for (SubscriptionState each : consumers) {
            each.isChosen = !isSingleActive || each == active;
            scheduler.activate(each);
        }
    }

    /** @param ready messages that wait for a consumer */
    QueueDemand demand(long ready, @Nullable Runnable whenConsumersLeave) {
        int count = 0;
        boolean hasRoom = false;
        for (SubscriptionState each : consumers) {
            if (each.priority() >= 0) {
                count++;
                hasRoom |= each.canTake();
            }
        }
        if (count > 0 && whenConsumersLeave != null) {
            watching = watching == null ? new HashSet<>() : watching;
            watching.add(whenConsumersLeave);
        }
        return new QueueDemand(ready, count, hasRoom);
    }

    int count() {
        return consumers.size();
    }

    Collection<SubscriptionState> all() {
        return all;
    }

    List<QueueStatistics.ConsumerStatistics> statistics() {
        List<QueueStatistics.ConsumerStatistics> list = new ArrayList<>(consumers.size());
        for (SubscriptionState each : consumers) {
            SubscriptionOptions options = each.options();
            list.add(new QueueStatistics.ConsumerStatistics(
                    options.consumerId(),
                    options.consumerTag(),
                    options.isNoAck(),
                    options.isExclusive(),
                    options.prefetch(),
                    each.isChosen));
        }
        return list;
    }
}
