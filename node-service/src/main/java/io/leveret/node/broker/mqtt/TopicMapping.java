package io.leveret.node.broker.mqtt;

/** Applies {@link Topics} with this node's MQTT settings. They are only the defaults unless {@code isEnabled}. */
public record TopicMapping(boolean isEnabled, String exchange, boolean isSparkplug) {
    public static final TopicMapping DISABLED = new TopicMapping(false, "amq.topic", false);

    public String escape(String topic) {
        return isSparkplug ? Topics.escapeSparkplug(topic) : topic;
    }

    public String toKey(String filter) {
        return Topics.toBindingKey(escape(filter));
    }

    public String toTopic(String key) {
        return isSparkplug ? Topics.unescapeSparkplug(Topics.toTopic(key)) : Topics.toTopic(key);
    }

    public String toFilter(String bindingKey) {
        return toTopic(bindingKey).replace('*', '+');
    }
}
