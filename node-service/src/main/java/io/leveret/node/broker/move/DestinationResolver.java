package io.leveret.node.broker.move;

import io.leveret.model.QueueName;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.DeadLetterConverter;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.NodeClock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the queues for the messages of one move, and their limits. One thread. */
final class DestinationResolver {
    /** Stands for a caller without a connection, who may use no exclusive queue. */
    private static final String NOBODY = "";

    private final VirtualHost vhost;
    private final PublishPath path;
    private final QueueName source;
    private final MoveRequest request;
    private final Definitions definitions;
    private final NodeClock clock;
    private final PolicyMatcherCache policies = new PolicyMatcherCache();

    DestinationResolver(
            VirtualHost vhost, QueueName source, MoveRequest request, Definitions definitions, NodeClock clock) {
        this.vhost = vhost;
        this.path = vhost.path(PublishSource.MOVE);
        this.source = source;
        this.request = request;
        this.definitions = definitions;
        this.clock = clock;
    }

    /**
     * Where a message goes.
     *
     * @param message as the queues get it
     * @param obstacle why it goes nowhere; null if there are queues
     */
    record MoveRoute(
            Message message,
            List<QueueHandle> queues,
            @Nullable String obstacle) {
        static MoveRoute none(Message message, String obstacle) {
            return new MoveRoute(message, List.of(), obstacle);
        }
    }

    PublishPath path() {
        return path;
    }

    MoveRoute of(Message message) {
        if (request.action().equals(MoveRequest.REQUEUE)) {
            DeadLetterConverter.RequeueTarget revived = DeadLetterConverter.revived(message, source);
            return revived == null
                    ? MoveRoute.none(message, "no x-death header names another queue")
                    : toQueue(revived.queue(), revived.message());
        }
        String destination = request.destination();
        if (destination == null) {
            return toDeadLetterExchange(message);
        }
        return toQueue(
                destination,
                request.action().equals(MoveRequest.MOVE)
                        ? message.withOrigin(null)
                        : DeadLetterConverter.rejectedTo(destination, message, source, clock.currentTimeMillis()));
    }

    /** Passes no exchange, so neither bindings nor a CC header add other queues. */
    private MoveRoute toQueue(String name, Message message) {
        if (QueueKind.of(name).isInternal()) {
            return MoveRoute.none(message, "queue '" + name + "' is internal");
        }
        QueueHandle queue = vhost.findQueue(name, NOBODY);
        return queue == null
                ? MoveRoute.none(message, "queue '" + name + "' does not exist, or is exclusive")
                : new MoveRoute(message, path.admit(message, queue).queues(), null);
    }

    private MoveRoute toDeadLetterExchange(Message message) {
        DefinitionsImage image = definitions.image();
        QueueDefinition queue = image.queue(source);
        Message dead = queue == null
                ? null
                : DeadLetterConverter.rejected(
                        message, queue, policies.forQueue(image, queue), clock.currentTimeMillis());
        if (dead == null) {
            return MoveRoute.none(message, "the queue has no dead-letter exchange");
        }
        try {
            RoutedMessage routed = path.admit(dead);
            List<QueueHandle> others = routed.queues().stream()
                    .filter(each -> !each.name().equals(source))
                    .toList();
            return others.isEmpty()
                    ? MoveRoute.none(message, "exchange '" + dead.exchange() + "' routes to no other queue")
                    : new MoveRoute(routed.message(), others, null);
        } catch (BrokerException noExchange) {
            return MoveRoute.none(message, String.valueOf(noExchange.getMessage()));
        }
    }

    /** Whether all queues of the way still exist. A deleted queue confirms everything. */
    boolean isIntact(MoveRoute way) {
        return vhost.current(new RoutedMessage(way.message, way.queues))
                .queues()
                .equals(way.queues);
    }

    /** Also true if another queue has its name now. */
    boolean isDeleted(QueueHandle queue) {
        return !queue.equals(vhost.findQueue(queue.name().value(), NOBODY));
    }

    QueueSettings settings(QueueName name) {
        DefinitionsImage image = definitions.image();
        QueueDefinition queue = image.queue(name);
        return queue == null
                ? QueueSettings.NONE
                : QueueSettings.of(
                        queue.arguments(), policies.forQueue(image, queue).definition());
    }
}
