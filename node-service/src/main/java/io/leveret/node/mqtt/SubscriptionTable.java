package io.leveret.node.mqtt;

import io.leveret.node.broker.exchange.TopicMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one connection, by key. Not thread-safe. Limited by {@link MqttConfig#maxSubscriptions}. */
final class SubscriptionTable {
    private final NavigableMap<String, TopicSubscription> byKey = new TreeMap<>();
    private boolean needsMatching;
    private boolean hasNoLocal;
    private boolean hasQos2;

    void put(TopicSubscription subscription) {
        byKey.put(subscription.key(), subscription);
        needsMatching |= subscription.hasOptions() || subscription.qos() == 2;
        hasQos2 |= subscription.qos() == 2;
        hasNoLocal |= subscription.isNoLocal();
    }

    @Nullable
    TopicSubscription get(String key) {
        return byKey.get(key);
    }

    void remove(String key) {
        byKey.remove(key);
    }

    int size() {
        return byKey.size();
    }

    /** Whether the connection has had a subscription with QoS 2. */
    boolean hasQos2() {
        return hasQos2;
    }

    boolean hasNoLocal() {
        return hasNoLocal;
    }

    /** Returns the subscriptions that route the key to the session's queue for QoS 0 or 1. Skips the search, and returns none, if they could not affect the delivery. */
    List<TopicSubscription> match(String routingKey, int queueQos) {
        return needsMatching || routingKey.startsWith("$") ? matchAll(routingKey, queueQos) : List.of();
    }

    /** Like {@link #match}, but always searches. Its cost is logarithmic in the number of subscriptions. */
    List<TopicSubscription> matchAll(String routingKey, int queueQos) {
        List<TopicSubscription> matches = new ArrayList<>(1);
        new TopicMatcher(this::hasKeyStartingWith).match(routingKey, key -> {
            TopicSubscription subscription = byKey.get(key);
            if (subscription != null && !subscription.isShared() && Math.min(1, subscription.qos()) == queueQos) {
                matches.add(subscription);
            }
        });
        return matches;
    }

    private boolean hasKeyStartingWith(String prefix) {
        String next = byKey.ceilingKey(prefix);
        return next != null && next.startsWith(prefix);
    }
}
