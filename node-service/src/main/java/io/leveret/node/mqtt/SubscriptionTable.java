package io.leveret.node.mqtt;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one connection, by key. Not thread-safe. Limited by {@link MqttConfig#maxSubscriptions}. */
final class SubscriptionTable {
    private final Map<String, TopicSubscription> byKey = new LinkedHashMap<>(2);
    private boolean needsMatching;
    private boolean hasNoLocal;

    void put(TopicSubscription subscription) {
        byKey.put(subscription.key(), subscription);
        needsMatching |= subscription.hasOptions() || subscription.qos() == 2;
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

    boolean hasNoLocal() {
        return hasNoLocal;
    }

    /** Returns the subscriptions that route the key to the session's queue for QoS 0 or 1. Skips the search, and returns none, if they could not affect the delivery. */
    List<TopicSubscription> match(String routingKey, int queueQos) {
        if (!needsMatching && !routingKey.startsWith("$")) {
            return List.of();
        }
        List<TopicSubscription> matches = new ArrayList<>(1);
        for (TopicSubscription subscription : byKey.values()) {
            if (!subscription.isShared()
                    && Math.min(1, subscription.qos()) == queueQos
                    && subscription.matches(routingKey)) {
                matches.add(subscription);
            }
        }
        return matches;
    }
}
