package io.leveret.node.broker.mqtt;

/** Applies {@link Topics} with this node's MQTT settings. They are only the defaults unless {@code isEnabled}. */
public record TopicMapping(boolean isEnabled, String exchange, boolean isSparkplug) {
    public static final TopicMapping DISABLED = new TopicMapping(false, "amq.topic", false);

    public String escape(String topic) {
        return Topics.escape(topic, isSparkplug);
    }

    public String toKey(String filter) {
        return Topics.toBindingKey(escape(filter));
    }

    public String toTopic(String key) {
        return Topics.toTopic(key, isSparkplug);
    }

    public String toFilter(String bindingKey) {
        return toTopic(bindingKey).replace('*', '+');
    }
}
