package io.leveret.node.mqtt;

import io.leveret.model.ShortString;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.node.broker.mqtt.TopicMapping;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A subscription, and its representation as a binding of a session's queue.
 *
 * @param filterKey the filter as a binding key, without any {@code $share} prefix
 * @param filter the filter as the client has sent it, if its key depends on the {@link TopicMapping}
 * @param group the name of a shared subscription, or empty
 * @param id the subscription identifier, or 0
 */
record TopicSubscription(
        String filterKey,
        @Nullable String filter,
        String group,
        int qos,
        boolean isNoLocal,
        boolean isRetainAsPublished,
        int id) {
    static final String SHARE_PREFIX = "$share/";

    private static final String OPTIONS = "x-mqtt-subscription-opts";
    private static final String NO_LOCAL = "no-local";
    private static final String RETAIN_AS_PUBLISHED = "retain-as-published";
    private static final String ID = "id";
    /** Marks a subscription with QoS 2, which shares the queue for QoS 1. */
    private static final String QOS = "x-mqtt-subscription-qos";

    private static final String GROUP = "x-mqtt-share-name";

    /** Returns a subscription with default options, or throws {@link MqttException} if the filter is invalid. */
    static TopicSubscription parse(String text, MqttConfig config) {
        String group = "";
        String filter = text;
        if (text.startsWith(SHARE_PREFIX)) {
            int end = text.indexOf('/', SHARE_PREFIX.length());
            group = end < 0 ? "" : text.substring(SHARE_PREFIX.length(), end);
            MqttException.check(
                    TopicMapping.validateName(group) == null && text.indexOf('\n') < 0 && text.indexOf('\r') < 0,
                    Reason.INVALID_FILTER,
                    "expected $share/NAME/FILTER, without line breaks or wildcards in the name");
            filter = text.substring(end + 1);
        }
        TopicMapping topics = config.topics();
        String error = topics.validateFilter(filter);
        if (error != null) {
            throw new MqttException(Reason.INVALID_FILTER, error);
        }
        TopicSubscription subscription = new TopicSubscription(
                topics.toBindingKey(filter),
                topics.isAffectedByMapping(filter) ? filter : null,
                group,
                0,
                false,
                false,
                0);
        MqttException.check(
                group.isEmpty() || ShortString.fits(subscription.sharedQueue()),
                Reason.INVALID_FILTER,
                "the shared subscription is too long for a queue name");
        return subscription;
    }

    /** Restores a subscription. Its options apply only to an MQTT 5 connection. */
    static TopicSubscription of(BindingDefinition binding, int qos, ConnectOptions client) {
        String key = binding.bindingKey();
        Map<?, ?> options =
                client.isV5() && binding.arguments().get(OPTIONS) instanceof Map<?, ?> table ? table : Map.of();
        String group =
                binding.arguments().get(GROUP) instanceof String name && key.startsWith(prefix(name)) ? name : "";
        TopicSubscription stored = new TopicSubscription(
                key.substring(prefix(group).length()), TopicMapping.filterOf(binding), group, qos, false, false, 0);
        boolean isQos2 = qos == 1
                && group.isEmpty()
                && binding.arguments().get(QOS) instanceof Number granted
                && granted.intValue() == 2;
        return stored.withOptions(
                client,
                isQos2 ? client.maxQos() : qos,
                Boolean.TRUE.equals(options.get(NO_LOCAL)),
                Boolean.TRUE.equals(options.get(RETAIN_AS_PUBLISHED)),
                options.get(ID) instanceof Number id ? id.intValue() & MqttConfig.MAX_PACKET_BYTES : 0);
    }

    /** Sets the options. A bridge cannot request any, but must neither get an echo nor lose the retain flag. */
    TopicSubscription withOptions(ConnectOptions client, int newQos, boolean noLocal, boolean keepsRetain, int newId) {
        boolean isBridged = client.isBridge() && !isShared();
        return new TopicSubscription(
                filterKey, filter, group, newQos, noLocal || isBridged, keepsRetain || isBridged, newId);
    }

    /** Returns the filter's key on this node, even if the subscription was stored with the other topic mapping. */
    String currentKey(MqttConfig config) {
        return config.topics().remap(filterKey, filter);
    }

    /** Returns the {@link #key} that the subscription has in the other topic mapping. */
    String oppositeKey(MqttConfig config) {
        return filter == null
                ? key()
                : prefix(group) + config.topics().opposite().toBindingKey(filter);
    }

    private static String prefix(String group) {
        return group.isEmpty() ? "" : SHARE_PREFIX + group + "/";
    }

    /** Identifies the subscription in its session, and is the key of its binding. The binding of a shared subscription only records the membership: no topic maps to a key with a slash. */
    String key() {
        return isShared() ? prefix(group) + filterKey : filterKey;
    }

    Map<String, Object> bindingArguments(boolean isV5) {
        Map<String, Object> arguments = new TreeMap<>();
        if (isV5) {
            arguments.put(TopicMapping.KEY_ARGUMENT, key());
        }
        if (hasOptions()) {
            arguments.put(
                    OPTIONS,
                    new TreeMap<>(Map.of(NO_LOCAL, isNoLocal, RETAIN_AS_PUBLISHED, isRetainAsPublished, ID, id)));
        }
        if (filter != null) {
            arguments.put(TopicMapping.FILTER_ARGUMENT, filter);
        }
        if (qos == 2) {
            arguments.put(QOS, qos);
        }
        if (isShared()) {
            arguments.put(GROUP, group);
        }
        return Collections.unmodifiableMap(arguments);
    }

    boolean hasOptions() {
        return isNoLocal || isRetainAsPublished || id != 0;
    }

    boolean isShared() {
        return !group.isEmpty();
    }

    String sharedQueue() {
        return MqttQueueNames.SHARED_PREFIX + group + "/" + filterKey;
    }

    boolean hides(String routingKey) {
        return TopicMapping.isHidden(routingKey, filterKey);
    }
}
