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
    public static Optional<String> validate(QueueDefinition queue) {
        Map<String, Object> applicableArguments = new HashMap<>(queue.arguments());
        applicableArguments.keySet().removeAll(EquivalenceCheck.inapplicableArguments(queue.isQuorum()));
        return QueueArguments.validate(
                new QueueDefinition(queue.name(), queue.isDurable(), false, false, applicableArguments));
    }

    /** What is wrong with an exchange, as a sentence; empty if it can be created. */
    public static Optional<String> validate(ExchangeDefinition exchange) {
        return Exchange.isKnownType(exchange.type())
                ? Exchange.validate(exchange)
                : Optional.of("unknown exchange type '" + exchange.type() + "'");
    }

    /** What is wrong with a binding from this exchange, as a sentence; empty if it can be added. */
    public static Optional<String> validate(ExchangeDefinition source, BindingDefinition binding) {
        return Exchange.validateBinding(source, binding.bindingKey(), binding.arguments());
    }

    /** The type of a plugin that the exchange needs and this broker lacks. Such types begin with "x-". */
    public static Optional<String> unsupportedType(ExchangeDefinition exchange) {
        String type = DelayQueue.isNeededBy(exchange)
                ? String.valueOf(exchange.arguments().get("x-delayed-type"))
                : exchange.type();
        return type.startsWith("x-") && !Exchange.isKnownType(type) ? Optional.of(type) : Optional.empty();
    }
}
