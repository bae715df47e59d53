package io.leveret.node.broker.vhost;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EquivalenceCheck;
import io.leveret.node.broker.exchange.Exchange;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The rules for exchanges and queues from a definitions file. Most are those of a declaration. Pure. */
public final class DefinitionImportValidator {
    private DefinitionImportValidator() {}

    /**
     * What is wrong with a queue, as a sentence; empty if it can be created. Arguments of another type of queue are
     * no fault: some versions of RabbitMQ accept them, and clients will declare the queue with them again.
     */
    public static Optional<String> fault(QueueDefinition queue) {
        Map<String, Object> own = new HashMap<>(queue.arguments());
        own.keySet().removeAll(EquivalenceCheck.foreignArguments(queue.isQuorum()));
        return QueueArguments.fault(new QueueDefinition(queue.name(), queue.isDurable(), false, false, own));
    }

    /** What is wrong with an exchange, as a sentence; empty if it can be created. */
    public static Optional<String> fault(ExchangeDefinition exchange) {
        return Exchange.isKnownType(exchange.type())
                ? Exchange.fault(exchange)
                : Optional.of("unknown exchange type '" + exchange.type() + "'");
    }

    /** What is wrong with a binding from this exchange, as a sentence; empty if it can be added. */
    public static Optional<String> fault(ExchangeDefinition source, BindingDefinition binding) {
        return Exchange.bindingFault(source, binding.bindingKey(), binding.arguments());
    }

    /** The type of a plugin that the exchange needs and this broker lacks. Such types begin with "x-". */
    public static Optional<String> missingType(ExchangeDefinition exchange) {
        String type = DelayQueue.isNeededBy(exchange)
                ? String.valueOf(exchange.arguments().get("x-delayed-type"))
                : exchange.type();
        return type.startsWith("x-") && !Exchange.isKnownType(type) ? Optional.of(type) : Optional.empty();
    }
}
