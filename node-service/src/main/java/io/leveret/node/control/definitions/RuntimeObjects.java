package io.leveret.node.control.definitions;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TemporaryQueues;
import io.leveret.node.broker.definitions.DefinitionsImage;
import org.jspecify.annotations.Nullable;

/** Identifies the queues and exchanges that clients or federation links manage, and that a file in git therefore lacks. */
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
        return exchange != null && exchange.arguments().containsKey(PURPOSE_ARGUMENT);
    }

    static boolean includes(BindingDefinition binding, DefinitionsImage image) {
        String destination = binding.destination().name();
        if (includes(image.exchange(binding.source()))) {
            return true;
        }
        if (binding.destination().kind() == BindingDefinition.Kind.EXCHANGE) {
            return includes(image.exchanges(binding.vhost()).get(destination));
        }
        QueueDefinition queue = image.queues(binding.vhost()).get(destination);
        return queue == null || includes(queue);
    }
}
