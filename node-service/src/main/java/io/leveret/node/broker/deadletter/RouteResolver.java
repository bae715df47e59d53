package io.leveret.node.broker.deadletter;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.Will;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.runtime.NodeClock;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts and routes the dead letters of one queue by the current definitions. Owned by the queue's executor. */
final class RouteResolver {
    private final Services services;
    private final QueueName queue;

    /** The definitions that {@link #target} was computed from. Weak, so idle queues do not retain old versions. */
    private WeakReference<DefinitionsImage> cachedImage = new WeakReference<>(null);

    private @Nullable DeadLetterTarget target;
    private boolean isAtLeastOnce = true;
    private boolean hasChanged;

    /** The services that the dead letters of all queues share. */
    record Services(VirtualHosts vhosts, Definitions definitions, PolicyMatcherCache policies, NodeClock clock) {}

    /** A converted dead letter and its target queues. These are empty if each would close a cycle. */
    record Route(PublishPath path, Message message, List<QueueHandle> queues) {}

    RouteResolver(Services services, QueueName queue) {
        this.services = services;
        this.queue = queue;
        refresh();
    }

    /** Returns null if the dead letter is unroutable. Throws {@link StaleDefinitionsException}. */
    @Nullable
    Route resolve(Message message, QueueEvent.Reason reason, long attempts) {
        refresh();
        VirtualHost vhost = services.vhosts().find(queue.vhost());
        if (target == null || vhost == null) {
            return null;
        }
        if (QueueKind.of(queue) == QueueKind.MQTT_SESSIONS) {
            return resolveWill(vhost, willOf(message));
        }
        DeathHeaders.DeadLetter converted = DeathHeaders.toDeadLetter(
                message, queue, reason, attempts, target, services.clock().currentTimeMillis());
        PublishPath path = vhost.publishPath(PublishSource.DEAD_LETTER);
        RoutedMessage routed = admit(path, converted.message());
        List<QueueHandle> queues = new ArrayList<>(routed.queues());
        queues.removeIf(handle -> converted.isCycle(handle.name().value(), isAtLeastOnce));
        return routed.queues().isEmpty() ? null : new Route(path, routed.message(), queues);
    }

    private @Nullable Route resolveWill(VirtualHost vhost, Will will) {
        PublishPath path = vhost.publishPath(PublishSource.DEAD_LETTER);
        RoutedMessage routed = admit(path, will.messageAt(services.clock().currentTimeMillis()));
        List<QueueHandle> queues = new ArrayList<>(routed.queues());
        QueueHandle retained = will.isRetained() ? vhost.findQueue(QueueKind.MQTT_RETAINED_NAME, "") : null;
        if (retained != null) {
            queues.add(retained);
        }
        return queues.isEmpty() ? null : new Route(path, routed.message(), queues);
    }

    private static Will willOf(Message record) {
        return Objects.requireNonNull(SessionRecord.decode(record.body()).will());
    }

    private static RoutedMessage admit(PublishPath path, Message message) {
        try {
            return path.admit(message);
        } catch (BrokerException e) {
            return new RoutedMessage(message, List.of()); // the exchange does not exist
        }
    }

    /** Counts a delayed message or a will that has no route at its exchange. */
    void recordUnroutable(Message message) {
        if (QueueKind.of(queue) == QueueKind.DELAY) {
            services.vhosts().recordUnroutable(DelayQueue.exchangeOf(queue), message, false);
        } else {
            Message will = willOf(message).message();
            services.vhosts().recordUnroutable(new ExchangeName(queue.vhost(), will.exchange()), will, true);
        }
    }

    /** Returns the queue's strategy. If it has lost its dead-letter exchange, that is the last one, or true if unknown. */
    boolean isAtLeastOnce() {
        refresh();
        return isAtLeastOnce;
    }

    /** Returns the dead-letter exchange, or null if the queue has lost it. */
    @Nullable
    String exchange() {
        refresh();
        return target == null ? null : target.exchange();
    }

    /** Returns whether the definitions have changed since the last call. */
    boolean pollChanged() {
        refresh();
        boolean result = hasChanged;
        hasChanged = false;
        return result;
    }

    QueueSettings settingsOf(QueueHandle handle) {
        DefinitionsImage image = services.definitions().image();
        QueueDefinition definition = handle.isDeleted() ? null : image.queue(handle.name());
        return definition == null
                ? QueueSettings.NONE
                : QueueSettings.of(
                        definition,
                        services.policies().forQueue(image, definition).definition());
    }

    private void refresh() {
        DefinitionsImage image = services.definitions().image();
        if (!cachedImage.refersTo(image)) {
            QueueDefinition definition = image.queue(queue);
            target = definition == null
                    ? null
                    : DeadLetterTarget.of(definition, services.policies().forQueue(image, definition));
            if (target != null) {
                isAtLeastOnce = target.isAtLeastOnce();
            }
            cachedImage = new WeakReference<>(image);
            hasChanged = true;
        }
    }
}
