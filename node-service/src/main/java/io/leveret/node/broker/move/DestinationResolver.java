package io.leveret.node.broker.move;

import io.leveret.model.QueueName;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.deadletter.DeadLetterConverter;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.NodeClock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Resolves the destination queues of the messages being moved, and the limits of those queues. Not thread-safe. */
final class DestinationResolver {
    /** Connection id of a caller that has no connection, and so cannot use exclusive queues. */
    private static final String NO_CONNECTION = "";

    private final VirtualHost vhost;
    private final PublishPath publishPath;
    private final QueueName source;
    private final MoveRequest request;
    private final Definitions definitions;
    private final NodeClock clock;
    private final PolicyMatcherCache policies = new PolicyMatcherCache();

    DestinationResolver(
            VirtualHost vhost, QueueName source, MoveRequest request, Definitions definitions, NodeClock clock) {
        this.vhost = vhost;
        this.publishPath = vhost.publishPath(PublishSource.MOVE);
        this.source = source;
        this.request = request;
        this.definitions = definitions;
        this.clock = clock;
    }

    /** The message as its destination queues will receive it, or the reason why it cannot be moved. */
    record MoveRoute(
            Message message,
            List<QueueHandle> queues,
            @Nullable String failure) {
        static MoveRoute failed(Message message, String reason) {
            return new MoveRoute(message, List.of(), reason);
        }
    }

    PublishPath publishPath() {
        return publishPath;
    }

    MoveRoute resolve(Message message) {
        if (request.action().equals(MoveRequest.DELETE)) {
            return new MoveRoute(message, List.of(), null);
        }
        if (request.action().equals(MoveRequest.REQUEUE)) {
            DeadLetterConverter.RequeueTarget target = DeadLetterConverter.findRequeueTarget(message, source);
            return target == null
                    ? MoveRoute.failed(message, "no x-death header names another queue")
                    : routeToQueue(target.queue(), target.message());
        }
        String destination = request.destination();
        if (destination == null) {
            return routeToDeadLetterExchange(message);
        }
        return routeToQueue(
                destination,
                request.action().equals(MoveRequest.MOVE)
                        ? message.withPublishId(null)
                        : DeadLetterConverter.asRejectedTo(destination, message, source, clock.currentTimeMillis()));
    }

    /** Routes directly to the named queue, so that neither bindings nor a CC header can add other queues. */
    private MoveRoute routeToQueue(String name, Message message) {
        if (QueueKind.of(name).isInternal()) {
            return MoveRoute.failed(message, "queue '" + name + "' is internal");
        }
        QueueHandle queue = vhost.findQueue(name, NO_CONNECTION);
        return queue == null
                ? MoveRoute.failed(message, "queue '" + name + "' does not exist, or is exclusive")
                : new MoveRoute(
                        DeadLetterConverter.asMoved(message),
                        publishPath.admit(message, queue).queues(),
                        null);
    }

    private MoveRoute routeToDeadLetterExchange(Message message) {
        DefinitionsImage image = definitions.image();
        QueueDefinition queue = image.queue(source);
        Message deadLetter = queue == null
                ? null
                : DeadLetterConverter.asRejected(
                        message, queue, policies.forQueue(image, queue), clock.currentTimeMillis());
        if (deadLetter == null) {
            return MoveRoute.failed(message, "the queue has no dead-letter exchange");
        }
        try {
            RoutedMessage routed = publishPath.admit(deadLetter);
            List<QueueHandle> others = routed.queues().stream()
                    .filter(handle -> !handle.name().equals(source))
                    .toList();
            return others.isEmpty()
                    ? MoveRoute.failed(message, "exchange '" + deadLetter.exchange() + "' routes to no other queue")
                    : new MoveRoute(routed.message(), others, null);
        } catch (BrokerException e) {
            return MoveRoute.failed(message, String.valueOf(e.getMessage()));
        }
    }

    /** Whether the queue was deleted, even if it has since been redeclared. */
    boolean isDeleted(QueueHandle queue) {
        return !queue.equals(vhost.findQueue(queue.name().value(), NO_CONNECTION));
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
