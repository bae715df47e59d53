package io.leveret.node.broker.move;

import io.leveret.model.QueueName;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatchers;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.Deaths;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.Routed;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.WayIn;
import io.leveret.node.runtime.NodeClock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the queues for the messages of one move, and their limits. One thread. */
final class Destinations {
    /** Stands for a caller without a connection, who may use no exclusive queue. */
    private static final String NOBODY = "";

    private final VirtualHost vhost;
    private final PublishPath path;
    private final QueueName source;
    private final MoveRequest request;
    private final Definitions definitions;
    private final NodeClock clock;
    private final PolicyMatchers policies = new PolicyMatchers();

    Destinations(VirtualHost vhost, QueueName source, MoveRequest request, Definitions definitions, NodeClock clock) {
        this.vhost = vhost;
        this.path = vhost.path(WayIn.MOVE);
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
    record Way(
            Message message,
            List<QueueHandle> queues,
            @Nullable String obstacle) {
        static Way none(Message message, String obstacle) {
            return new Way(message, List.of(), obstacle);
        }
    }

    PublishPath path() {
        return path;
    }

    Way of(Message message) {
        if (request.action().equals(MoveRequest.REQUEUE)) {
            Deaths.Revived revived = Deaths.revived(message, source);
            return revived == null
                    ? Way.none(message, "no x-death header names another queue")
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
                        : Deaths.rejectedTo(destination, message, source, clock.currentTimeMillis()));
    }

    /** Passes no exchange, so neither bindings nor a CC header add other queues. */
    private Way toQueue(String name, Message message) {
        if (QueueKind.of(name).isInternal()) {
            return Way.none(message, "queue '" + name + "' is internal");
        }
        QueueHandle queue = vhost.findQueue(name, NOBODY);
        return queue == null
                ? Way.none(message, "queue '" + name + "' does not exist, or is exclusive")
                : new Way(message, path.admit(message, queue).queues(), null);
    }

    private Way toDeadLetterExchange(Message message) {
        DefinitionsImage image = definitions.image();
        QueueDefinition queue = image.queue(source);
        Message dead = queue == null
                ? null
                : Deaths.rejected(message, queue, policies.forQueue(image, queue), clock.currentTimeMillis());
        if (dead == null) {
            return Way.none(message, "the queue has no dead-letter exchange");
        }
        try {
            Routed routed = path.admit(dead);
            List<QueueHandle> others = routed.queues().stream()
                    .filter(each -> !each.name().equals(source))
                    .toList();
            return others.isEmpty()
                    ? Way.none(message, "exchange '" + dead.exchange() + "' routes to no other queue")
                    : new Way(routed.message(), others, null);
        } catch (BrokerException noExchange) {
            return Way.none(message, String.valueOf(noExchange.getMessage()));
        }
    }

    /** Whether all queues of the way still exist. A deleted queue confirms everything. */
    boolean isIntact(Way way) {
        return vhost.current(new Routed(way.message, way.queues)).queues().equals(way.queues);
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
