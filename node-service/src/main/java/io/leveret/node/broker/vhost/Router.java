package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.exchange.MessageRouter;
import io.leveret.node.broker.exchange.RoutingInput;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.BrokerException.Kind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Routes the messages of one vhost. Thread-safe. A typical message, with no CC or BCC header and for an exchange that
 * ignores headers, costs three lookups plus one per queue, and its properties are not decoded. Queue handles are not
 * cached, because a redeclared queue gets a new handle.
 */
final class Router {
    private final VhostName vhost;
    private final VhostServices services;
    private final RouteCache routeCache;
    private final QueueName standbyQueueName;

    Router(VhostName vhost, VhostServices services, RouteCache routeCache) {
        this.vhost = vhost;
        this.services = services;
        this.routeCache = routeCache;
        this.standbyQueueName = new QueueName(vhost, QueueKind.STANDBY_NAME);
    }

    Definitions definitions() {
        return services.definitions();
    }

    /** Finds the destinations of a message. If {@code rejectInternal} is set, an internal exchange is an error. */
    RoutedMessage route(Message message, DefinitionsImage image, boolean rejectInternal) {
        boolean mayHaveCcHeaders = CcHeaders.mayBePresentIn(message.header());
        if (message.exchange().isEmpty()) {
            return mayHaveCcHeaders ? routeWithCcHeaders(message, null, image) : routeByDefaultExchange(message);
        }
        RouteCache.Entry entry = routeCache.find(vhost, message.exchange(), image);
        if (entry == null) {
            throw new BrokerException(
                    Kind.NOT_FOUND, "no exchange '" + message.exchange() + "' in vhost '" + vhost + "'");
        }
        if (rejectInternal && entry.exchange().definition().isInternal()) {
            throw new BrokerException(
                    Kind.ACCESS_REFUSED,
                    "cannot publish to internal exchange "
                            + entry.exchange().definition().name());
        }
        if (mayHaveCcHeaders) {
            return routeWithCcHeaders(message, entry, image);
        }
        List<QueueName> queues = routeCache.cachedRoute(entry, message.routingKey(), image);
        if (queues == null) {
            MessageProperties props = MessageProperties.of(message);
            queues = routeCache.route(
                    entry, new RoutingInput(List.of(message.routingKey()), props.headers(), props), image);
        }
        return new RoutedMessage(message, handlesOf(queues));
    }

    /** Adds the standby queue, which feeds a passive cluster, to a message routed to a durable queue. */
    RoutedMessage withStandbyQueue(RoutedMessage routed) {
        QueueHandle standby =
                routed.queues().isEmpty() ? null : services.queues().find(standbyQueueName);
        if (standby == null
                || routed.queues().contains(standby)
                || routed.queues().stream().noneMatch(this::isDurable)) {
            return routed;
        }
        List<QueueHandle> queues = new ArrayList<>(routed.queues());
        queues.add(standby);
        return new RoutedMessage(routed.message(), queues, routed.replies());
    }

    private boolean isDurable(QueueHandle queue) {
        QueueDefinition definition = services.definitions().image().queue(queue.name());
        return definition != null && definition.isDurable();
    }

    /** Resolves the queues of an earlier routing result to their current handles. */
    RoutedMessage refreshHandles(RoutedMessage earlier) {
        return new RoutedMessage(
                earlier.message(),
                handlesOf(earlier.queues().stream().map(QueueHandle::name).toList()),
                earlier.replies());
    }

    /** Routes a message through the default exchange, to the queue named by its routing key. */
    private RoutedMessage routeByDefaultExchange(Message message) {
        QueueHandle handle = MessageRouter.isAddressable(message.routingKey())
                ? services.queues().find(name(message.routingKey()))
                : null;
        return handle == null
                ? new RoutedMessage(message, List.of(), replyAddresses(List.of(message.routingKey())))
                : new RoutedMessage(message, List.of(handle));
    }

    private RoutedMessage routeWithCcHeaders(
            Message message, RouteCache.@Nullable Entry entry, DefinitionsImage image) {
        MessageProperties props = MessageProperties.of(message);
        Map<String, @Nullable Object> headers = props.headers();
        CcHeaders.validate(headers).ifPresent(error -> {
            throw new BrokerException(Kind.PRECONDITION_FAILED, error);
        });
        List<String> keys = CcHeaders.routingKeys(message.routingKey(), props);
        List<QueueName> queues = entry == null
                ? new LinkedHashSet<>(keys)
                        .stream()
                                .filter(MessageRouter::isAddressable)
                                .map(this::name)
                                .toList()
                : routeCache.route(entry, new RoutingInput(keys, headers, props), image);
        // Strip BCC while older nodes might expose it to consumers. Delay queues have none, so they can keep it.
        boolean keepBcc = services.definitions().image().isEnabled(Feature.BCC_KEYS)
                || queues.stream().allMatch(queue -> QueueKind.of(queue) == QueueKind.DELAY);
        return new RoutedMessage(
                keepBcc ? message : CcHeaders.withoutBcc(message),
                handlesOf(queues),
                entry == null ? replyAddresses(keys) : List.of());
    }

    /** Returns the reply addresses among the routing keys. */
    private static List<ReplyAddress> replyAddresses(List<String> keys) {
        List<ReplyAddress> addresses = List.of();
        for (String key : keys) {
            ReplyAddress address = ReplyAddress.isReserved(key) ? ReplyAddress.parse(key) : null;
            if (address != null) {
                addresses = addresses.isEmpty() ? new ArrayList<>() : addresses;
                addresses.add(address);
            }
        }
        return addresses;
    }

    private List<QueueHandle> handlesOf(List<QueueName> queues) {
        if (queues.size() == 1) {
            QueueHandle handle = services.queues().find(queues.get(0));
            return handle == null ? List.of() : List.of(handle);
        }
        List<QueueHandle> handles = new ArrayList<>(queues.size());
        for (QueueName queue : queues) {
            QueueHandle handle = services.queues().find(queue);
            if (handle != null) {
                handles.add(handle);
            }
        }
        return handles;
    }

    private QueueName name(String queue) {
        return new QueueName(vhost, queue);
    }
}
