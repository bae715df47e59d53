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
 * Tracks the subscriptions of a queue, enforces exclusivity, and selects the single active consumer. A passive
 * subscription, which serves basic.get, does not count as a consumer.
 */
final class ConsumerRegistry {
    /** All consumers, in subscription order. */
    private final Set<SubscriptionState> consumers = new LinkedHashSet<>(2);
    /** All subscriptions that may have unacked deliveries, including cancelled ones and those for basic.get. */
    private final Set<SubscriptionState> subscriptions = new LinkedHashSet<>(2);

    private final DeliveryScheduler scheduler = new DeliveryScheduler();
    /** Callbacks that notify on-demand bridges, such as federation links, when the consumers are gone. Usually null. */
    private @Nullable Set<Runnable> demandListeners;

    private boolean isSingleActive;
    private boolean hasServedMqttSession;

    DeliveryScheduler scheduler() {
        return scheduler;
    }

    /** Throws {@link SubscriptionRefusedException} if the new subscription would violate exclusivity. */
    void checkExclusivity(SubscriptionOptions options) {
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
        subscriptions.add(subscription);
        hasServedMqttSession |= subscription.options().isMqttSession();
        if (!subscription.options().isPassive()) {
            consumers.add(subscription);
            subscription.setActive(isSingleActive ? consumers.size() == 1 : !hasPredecessor(subscription));
            scheduler.add(subscription);
        }
    }

    /** Stops deliveries to the subscription. Returns whether it was the last consumer. */
    boolean cancel(SubscriptionState subscription) {
        if (!consumers.remove(subscription)) {
            return false;
        }
        scheduler.remove(subscription);
        if (isSingleActive && subscription.isActive()) {
            selectActiveConsumer();
        }
        Set<Runnable> listeners = demandListeners;
        if (listeners != null && consumers.stream().allMatch(consumer -> consumer.priority() < 0)) {
            demandListeners = null;
            listeners.forEach(Runnable::run);
        }
        return consumers.isEmpty();
    }

    void remove(SubscriptionState subscription) {
        if (subscriptions.remove(subscription) && subscription.options().isMqttSession()) {
            selectActiveConsumer();
        }
    }

    /** Whether an earlier connection of the same MQTT session may still hold messages, which must not be overtaken. */
    private boolean hasPredecessor(SubscriptionState subscription) {
        return subscription.options().isMqttSession()
                && subscriptions.stream()
                        .takeWhile(other -> other != subscription)
                        .anyMatch(other -> other.options().isMqttSession());
    }

    /** Whether an MQTT session has consumed its QoS 1 and 2 messages from this leader. */
    boolean hasServedMqttSession() {
        return hasServedMqttSession;
    }

    void setSingleActive(boolean isSingleActive) {
        this.isSingleActive = isSingleActive;
        selectActiveConsumer();
    }

    /** Keeps the single active consumer if it still exists, or selects the oldest with the highest priority. */
    private void selectActiveConsumer() {
        SubscriptionState active = null;
        for (SubscriptionState subscription : consumers) {
            boolean isBetter = active == null
                    || (subscription.isActive() && !active.isActive())
                    || (subscription.isActive() == active.isActive() && subscription.priority() > active.priority());
            active = isBetter ? subscription : active;
        }
        setActive(active);
    }

    boolean isSingleActive() {
        return isSingleActive;
    }

    /** Makes a consumer the single active one, if the queue has one. */
    void makeActive(SubscriptionState subscription) {
        if (isSingleActive && consumers.contains(subscription)) {
            setActive(subscription);
        }
    }

    private void setActive(@Nullable SubscriptionState active) {
        for (SubscriptionState subscription : consumers) {
            subscription.setActive(isSingleActive ? subscription == active : !hasPredecessor(subscription));
            scheduler.activate(subscription);
        }
    }

    QueueDemand demand(long readyCount, @Nullable Runnable onConsumersGone) {
        int count = 0;
        boolean hasCapacity = false;
        for (SubscriptionState subscription : consumers) {
            if (subscription.priority() >= 0) {
                count++;
                hasCapacity |= subscription.canTake();
            }
        }
        if (count > 0 && onConsumersGone != null) {
            demandListeners = demandListeners == null ? new HashSet<>() : demandListeners;
            demandListeners.add(onConsumersGone);
        }
        return new QueueDemand(readyCount, count, hasCapacity);
    }

    int count() {
        return consumers.size();
    }

    Collection<SubscriptionState> subscriptions() {
        return subscriptions;
    }

    List<QueueStatistics.ConsumerStatistics> statistics() {
        List<QueueStatistics.ConsumerStatistics> list = new ArrayList<>(consumers.size());
        for (SubscriptionState subscription : consumers) {
            SubscriptionOptions options = subscription.options();
            list.add(new QueueStatistics.ConsumerStatistics(
                    options.consumerId(),
                    options.consumerTag(),
                    options.isNoAck(),
                    options.isExclusive(),
                    options.prefetch(),
                    subscription.isActive()));
        }
        return list;
    }
}
