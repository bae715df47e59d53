package io.leveret.node.broker.vhost;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.exchange.Exchange;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Validates the exchanges, queues and bindings of an imported definitions file. Deterministic. */
public final class DefinitionImportValidator {
    private DefinitionImportValidator() {}

    /**
     * Returns an error message if the queue cannot be created. Arguments for another queue type are allowed: some
     * RabbitMQ versions accept them, and clients will redeclare the queue with them.
     */
    public static Optional<String> validate(QueueDefinition queue) {
        Map<String, Object> args = new HashMap<>(queue.arguments());
        queue.type().inapplicableArgumentsOf(args).forEach(args::remove);
        return QueueArguments.validate(new QueueDefinition(queue.name(), queue.isDurable(), false, false, args));
    }

    /** Returns an error message if the exchange cannot be created. */
    public static Optional<String> validate(ExchangeDefinition exchange) {
        return Exchange.isKnownType(exchange.type())
                ? Exchange.validate(exchange)
                : Optional.of("unknown exchange type '" + exchange.type() + "'");
    }

    /** Returns an error message if the binding from this exchange is invalid. */
    public static Optional<String> validate(ExchangeDefinition source, BindingDefinition binding) {
        return Exchange.validateBinding(source, binding.bindingKey(), binding.arguments());
    }

    /** Returns the exchange's plugin type if this broker does not support it. Plugin types start with "x-". */
    public static Optional<String> unsupportedType(ExchangeDefinition exchange) {
        String type = DelayQueue.isNeededBy(exchange)
                ? String.valueOf(exchange.arguments().get("x-delayed-type"))
                : exchange.type();
        return type.startsWith("x-") && !Exchange.isKnownType(type) ? Optional.of(type) : Optional.empty();
    }
}
