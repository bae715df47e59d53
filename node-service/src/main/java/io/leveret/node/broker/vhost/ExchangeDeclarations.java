package io.leveret.node.broker.vhost;

import static io.leveret.node.broker.vhost.DefinitionSubmitter.refused;

import io.leveret.model.ExchangeName;
import io.leveret.model.ShortString;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EquivalenceCheck;
import io.leveret.node.broker.exchange.Exchange;
import io.leveret.node.broker.message.FieldTableCodec;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Declares, deletes and binds the exchanges of one vhost. Any thread. */
final class ExchangeDeclarations {
    private static final String ON_DEFAULT = "operation not permitted on the default exchange";

    private final Definitions definitions;
    private final QueueDirectory queues;
    private final DefinitionSubmitter agreement;

    ExchangeDeclarations(Definitions definitions, QueueDirectory queues, DefinitionSubmitter agreement) {
        this.definitions = definitions;
        this.queues = queues;
        this.agreement = agreement;
    }

    /** @param ifNew the failure if the exchange does not exist; null if it may be created */
    CompletionStage<Void> declare(ExchangeDefinition asked, @Nullable RuntimeException ifNew) {
        ExchangeDefinition exchange = withoutLineBreaks(asked);
        if (!Exchange.isKnownType(exchange.type())) {
            // Only after a 503 does a federation link of RabbitMQ declare a fanout exchange instead.
            BrokerException.Kind kind = exchange.type().equals("x-federation-upstream")
                    ? BrokerException.Kind.COMMAND_INVALID
                    : BrokerException.Kind.PRECONDITION_FAILED;
            return refused(kind, "unknown exchange type '" + exchange.type() + "'");
        }
        if (exchange.name().value().isEmpty()) {
            return refused(BrokerException.Kind.ACCESS_REFUSED, ON_DEFAULT);
        }
        DefinitionsImage image = definitions.currentImage();
        if (image == null) {
            return DefinitionSubmitter.whenCurrent(definitions).thenCompose(current -> declare(asked, ifNew));
        }
        Map<String, Object> arguments = exchange.arguments();
        String alternate = PolicyKeys.ALTERNATE_EXCHANGE;
        ExchangeDefinition known = image.exchange(exchange.name());
        // If the exchange exists, the declaration is only compared with it.
        if (known == null && arguments.containsKey(alternate) && !(arguments.get(alternate) instanceof String)) {
            return refused(
                    BrokerException.Kind.PRECONDITION_FAILED,
                    "invalid type '" + FieldTableCodec.typeName(arguments.get(alternate)) + "' for arg '" + alternate
                            + "' in exchange " + exchange.name());
        }
        if (known == null && arguments.get(alternate) instanceof String name && !ShortString.fits(name)) {
            return refused(
                    BrokerException.Kind.PRECONDITION_FAILED,
                    "invalid arg '" + alternate + "' for exchange " + exchange.name()
                            + ": exchange name is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        Optional<String> fault = Exchange.fault(exchange);
        if (known == null && fault.isPresent()) {
            return refused(BrokerException.Kind.PRECONDITION_FAILED, fault.get());
        }
        if (exchange.equals(known)) {
            return agreement.unchanged();
        }
        if (ifNew != null) {
            return compare(exchange, ifNew);
        }
        return DelayQueue.isNeededBy(exchange)
                ? withDelayQueue(exchange)
                : agreement.on(new DefinitionChange.DeclareExchange(exchange)).thenApply(outcome -> null);
    }

    /** First declares the queue, so that the exchange is never without it. */
    private CompletionStage<Void> withDelayQueue(ExchangeDefinition exchange) {
        QueueDefinition queue = DelayQueue.of(exchange);
        return agreement
                .on(new DefinitionChange.DeclareQueue(queue, null))
                .thenCompose(outcome -> queues.ready(queue.name()))
                .thenCompose(ready -> agreement.on(new DefinitionChange.DeclareExchange(exchange)))
                .<Void>thenApply(outcome -> null)
                // The deletion is refused if another exchange of this name needs the queue.
                .exceptionallyCompose(fault -> agreement
                        .on(new DefinitionChange.DeleteQueue(queue.name()))
                        .handle((outcome, refusal) -> null)
                        .thenCompose(nothing -> DefinitionSubmitter.failed(DefinitionSubmitter.asRefusal(fault))));
    }

    /** Compares a declaration with the exchange that exists, and never creates one. */
    private CompletionStage<Void> compare(ExchangeDefinition asked, RuntimeException ifNew) {
        return inspect(asked.name())
                .exceptionallyCompose(fault -> DefinitionSubmitter.failed(isNotFound(fault) ? ifNew : fault))
                .thenCompose(nothing -> {
                    ExchangeDefinition current = definitions.image().exchange(asked.name());
                    if (current == null) {
                        return DefinitionSubmitter.failed(ifNew); // deleted since
                    }
                    String difference = EquivalenceCheck.difference(current, asked);
                    return difference == null ? done() : refused(BrokerException.Kind.PRECONDITION_FAILED, difference);
                });
    }

    private static ExchangeDefinition withoutLineBreaks(ExchangeDefinition asked) {
        String name = Names.withoutLineBreaks(asked.name().value());
        return name.equals(asked.name().value())
                ? asked
                : new ExchangeDefinition(
                        new ExchangeName(asked.name().vhost(), name),
                        asked.type(),
                        asked.isDurable(),
                        asked.isAutoDelete(),
                        asked.isInternal(),
                        asked.arguments());
    }

    CompletionStage<Void> inspect(ExchangeName name) {
        if (name.value().isEmpty()) {
            return refused(BrokerException.Kind.ACCESS_REFUSED, ON_DEFAULT);
        }
        DefinitionsImage current = definitions.currentImage();
        if (current == null) {
            return DefinitionSubmitter.whenCurrent(definitions).thenCompose(nothing -> inspect(name));
        }
        if (current.exchange(name) != null) {
            return agreement.unchanged();
        }
        return definitions
                .upToDate()
                .thenCompose(image -> image.exchange(name) != null ? agreement.unchanged() : noExchange(name))
                .exceptionallyCompose(fault -> DefinitionSubmitter.failed(DefinitionSubmitter.asRefusal(fault)));
    }

    CompletionStage<Void> delete(ExchangeName name, boolean isIfUnused) {
        return unlessMissing(agreement.on(new DefinitionChange.DeleteExchange(name, isIfUnused)));
    }

    CompletionStage<Void> bind(BindingDefinition binding) {
        DefinitionsImage image = definitions.currentImage();
        if (image == null) {
            return DefinitionSubmitter.whenCurrent(definitions).thenCompose(current -> bind(binding));
        }
        if (image.hasBinding(binding)) {
            return agreement.unchanged();
        }
        ExchangeDefinition source = image.exchange(binding.source());
        Optional<String> fault = source == null
                ? Optional.empty()
                : Exchange.bindingFault(source, binding.bindingKey(), binding.arguments());
        if (fault.isPresent() && !isOnDefault(binding)) {
            return refused(BrokerException.Kind.PRECONDITION_FAILED, fault.get());
        }
        if (source == null && !isOnDefault(binding)) {
            // This node may be behind. After it has caught up, the arguments of the binding can be checked, too.
            return definitions
                    .upToDate()
                    .exceptionallyCompose(error -> DefinitionSubmitter.failed(DefinitionSubmitter.asRefusal(error)))
                    .thenCompose(now ->
                            now.exchange(binding.source()) == null ? noExchange(binding.source()) : bind(binding));
        }
        return agreement.on(new DefinitionChange.Bind(binding)).thenApply(outcome -> null);
    }

    CompletionStage<Void> unbind(BindingDefinition binding) {
        return unlessMissing(agreement.on(new DefinitionChange.Unbind(binding)));
    }

    private static boolean isOnDefault(BindingDefinition binding) {
        return binding.source().value().isEmpty()
                || (binding.destination().kind() == Kind.EXCHANGE
                        && binding.destination().name().isEmpty());
    }

    /** Deleting something that does not exist succeeds. */
    private static CompletionStage<Void> unlessMissing(CompletionStage<?> stage) {
        return stage.<Void>thenApply(outcome -> null).exceptionallyCompose(fault -> {
            return isNotFound(fault) ? done() : DefinitionSubmitter.failed(DefinitionSubmitter.asRefusal(fault));
        });
    }

    private static boolean isNotFound(Throwable fault) {
        return DefinitionSubmitter.asRefusal(fault) instanceof BrokerException refusal
                && refusal.kind() == BrokerException.Kind.NOT_FOUND;
    }

    private static CompletionStage<Void> noExchange(ExchangeName name) {
        return refused(BrokerException.Kind.NOT_FOUND, "no exchange " + name);
    }

    private static CompletionStage<Void> done() {
        return CompletableFuture.completedFuture(null);
    }
}
