package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TemporaryQueues;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the temporary queues and exchanges that clients or federation links manage, and their bindings. The stable
 * export omits them, and pruning leaves them alone. An exchange is temporary by the same rule as a queue. Deterministic.
 */
final class RuntimeObjects {
    static final String PURPOSE_ARGUMENT = "x-internal-purpose";

    private RuntimeObjects() {}

    static boolean includes(QueueDefinition queue) {
        return queue.name().value().startsWith("amq.")
                || MqttQueueNames.isSubscription(queue.name().value())
                || queue.name().value().startsWith(MqttQueueNames.SHARED_PREFIX)
                || queue.arguments().containsKey(PURPOSE_ARGUMENT)
                || TemporaryQueues.includes(
                        queue.isExclusive(), queue.isDurable(), queue.isAutoDelete(), queue.arguments());
    }

    static boolean includes(@Nullable ExchangeDefinition exchange) {
        return exchange != null
                && (exchange.arguments().containsKey(PURPOSE_ARGUMENT)
                        || TemporaryQueues.includes(false, exchange.isDurable(), exchange.isAutoDelete(), Map.of()));
    }

    static boolean includes(BindingDefinition binding, DefinitionsImage image) {
        return includes(image.exchange(binding.source())) || includes(binding.destination(), binding.vhost(), image);
    }

    static boolean includes(BindingDefinition.Destination object, VhostName vhost, DefinitionsImage image) {
        if (object.kind() == BindingDefinition.Kind.EXCHANGE) {
            return includes(image.exchanges(vhost).get(object.name()));
        }
        QueueDefinition queue = image.queues(vhost).get(object.name());
        return queue == null || includes(queue);
    }
}
