package io.leveret.model.definition;

/** Recognises the queues of MQTT clients by the names that RabbitMQ gives them. Deterministic. */
public final class MqttQueueNames {
    /** The client id and {@code qos0} or {@code qos1} follow. */
    public static final String SUBSCRIPTION_PREFIX = "mqtt-subscription-";

    /** The name and the filter of a shared subscription follow. Only Leveret has such queues. */
    public static final String SHARED_PREFIX = "mqtt-shared-";

    private MqttQueueNames() {}

    /** Returns the name of a session's queue for the subscriptions with this QoS. */
    public static String subscription(String clientId, int qos) {
        return SUBSCRIPTION_PREFIX + clientId + (qos == 0 ? "qos0" : "qos1");
    }

    public static boolean isSubscription(String queue) {
        return queue.startsWith(SUBSCRIPTION_PREFIX) && (queue.endsWith("qos0") || queue.endsWith("qos1"));
    }

    public static boolean isShared(String queue) {
        return queue.startsWith(SHARED_PREFIX) && queue.contains("/");
    }

    public static boolean isSessionOrShared(String queue) {
        return isSubscription(queue) || isShared(queue);
    }

    /** Whether RabbitMQ would keep a delayed will in a queue of this name. Leveret has no such queues. */
    public static boolean isDelayedWill(String queue) {
        return queue.startsWith("mqtt-will-");
    }
}
