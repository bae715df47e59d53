package io.leveret.node.broker.vhost;

import static io.leveret.node.broker.vhost.DefinitionSubmitter.isNotFound;
import static io.leveret.node.broker.vhost.DefinitionSubmitter.refused;

import io.leveret.model.ExchangeName;
import io.leveret.model.ShortString;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EquivalenceCheck;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.exchange.Exchange;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Removal;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Declares, deletes and binds the exchanges of one vhost. Thread-safe. */
final class ExchangeDeclarations {
    private static final String DEFAULT_EXCHANGE_ERROR = "operation not permitted on the default exchange";

    private final Definitions definitions;
    private final QueueDirectory queues;
    private final DefinitionSubmitter submitter;
    private final RemovalReporter removals;

    ExchangeDeclarations(
            Definitions definitions, QueueDirectory queues, DefinitionSubmitter submitter, RemovalReporter removals) {
        this.definitions = definitions;
        this.queues = queues;
        this.submitter = submitter;
        this.removals = removals;
    }

    /** Declares an exchange. If {@code absentError} is not null, fails with it instead of creating the exchange. */
    CompletionStage<Void> declare(ExchangeDefinition requested, @Nullable RuntimeException absentError) {
        ExchangeDefinition exchange = withoutLineBreaks(requested);
        if (!Exchange.isKnownType(exchange.type())) {
            // RabbitMQ's federation links fall back to a fanout exchange only after a 503.
            BrokerException.Kind kind = exchange.type().equals("x-federation-upstream")
                    ? BrokerException.Kind.COMMAND_INVALID
                    : BrokerException.Kind.PRECONDITION_FAILED;
            return refused(kind, "unknown exchange type '" + exchange.type() + "'");
        }
        if (exchange.name().value().isEmpty()) {
            return refused(BrokerException.Kind.ACCESS_REFUSED, DEFAULT_EXCHANGE_ERROR);
        }
        DefinitionsImage image = definitions.currentImage();
        if (image == null) {
            return DefinitionSubmitter.whenCurrent(definitions).thenCompose(current -> declare(requested, absentError));
        }
        ExchangeDefinition existing = image.exchange(exchange.name());
        // An existing exchange is only checked for equivalence, so skip the validation.
        Optional<String> invalid = existing == null ? validateArguments(exchange) : Optional.empty();
        if (invalid.isPresent()) {
            return refused(BrokerException.Kind.PRECONDITION_FAILED, invalid.get());
        }
        if (exchange.equals(existing)) {
            return submitter.awaitPropagation();
        }
        if (absentError != null) {
            return declareExisting(exchange, absentError);
        }
        return DelayQueue.isNeededBy(exchange)
                ? declareWithDelayQueue(exchange)
                        // The empty queue of an earlier exchange may have been deleted between the two steps.
                        .exceptionallyCompose(error ->
                                isNotFound(error) ? declareWithDelayQueue(exchange) : DefinitionSubmitter.failed(error))
                : submitter
                        .submit(new DefinitionChange.DeclareExchange(exchange))
                        .thenApply(outcome -> null);
    }

    /** Validates a new exchange of a known type. Returns the error message, or empty if it is valid. */
    static Optional<String> validateArguments(ExchangeDefinition exchange) {
        Map<String, Object> args = exchange.arguments();
        String alternateKey = PolicyKey.ALTERNATE_EXCHANGE.key();
        if (args.containsKey(alternateKey) && !(args.get(alternateKey) instanceof String)) {
            return Optional.of("invalid type '" + FieldTableCodec.typeName(args.get(alternateKey)) + "' for arg '"
                    + alternateKey + "' in exchange " + exchange.name());
        }
        if (args.get(alternateKey) instanceof String name && !ShortString.fits(name)) {
            return Optional.of("invalid arg '" + alternateKey + "' for exchange " + exchange.name()
                    + ": exchange name is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        return Exchange.validate(exchange);
    }

    /** Declares the delay queue first, so that the exchange never exists without it. */
    private CompletionStage<Void> declareWithDelayQueue(ExchangeDefinition exchange) {
        QueueDefinition queue = DelayQueue.of(exchange);
        return submitter
                .submit(new DefinitionChange.DeclareQueue(queue, null))
                .thenCompose(declared -> queues.whenReady(queue.name())
                        .thenCompose(ignored -> submitter.submit(new DefinitionChange.DeclareExchange(exchange)))
                        .<Void>thenApply(outcome -> null)
                        .exceptionallyCompose(error -> rollBack(queue, declared)
                                .thenCompose(
                                        ignored -> DefinitionSubmitter.failed(DefinitionSubmitter.translate(error)))));
    }

    /** Deletes a delay queue if the failed declaration created it. That is refused if an exchange needs it by now. */
    private CompletionStage<Void> rollBack(QueueDefinition queue, Outcome declared) {
        return declared.kind() == Outcome.Kind.CREATED
                ? submitter
                        .submit(new DefinitionChange.DeleteQueue(queue.name()))
                        .handle((outcome, refusal) -> null)
                : completed();
    }

    /** Checks that a declaration is equivalent to the existing exchange. Never creates one. */
    private CompletionStage<Void> declareExisting(ExchangeDefinition requested, RuntimeException absentError) {
        return declarePassive(requested.name())
                .exceptionallyCompose(error -> DefinitionSubmitter.failed(isNotFound(error) ? absentError : error))
                .thenCompose(ignored -> {
                    ExchangeDefinition current = definitions.image().exchange(requested.name());
                    if (current == null) {
                        return DefinitionSubmitter.failed(absentError); // deleted concurrently
                    }
                    String mismatch = EquivalenceCheck.findDifference(current, requested);
                    return mismatch == null ? completed() : refused(BrokerException.Kind.PRECONDITION_FAILED, mismatch);
                });
    }

    private static ExchangeDefinition withoutLineBreaks(ExchangeDefinition requested) {
        String name = Names.withoutLineBreaks(requested.name().value());
        return name.equals(requested.name().value())
                ? requested
                : new ExchangeDefinition(
                        new ExchangeName(requested.name().vhost(), name),
                        requested.type(),
                        requested.isDurable(),
                        requested.isAutoDelete(),
                        requested.isInternal(),
                        requested.arguments());
    }

    CompletionStage<Void> declarePassive(ExchangeName name) {
        if (name.value().isEmpty()) {
            return refused(BrokerException.Kind.ACCESS_REFUSED, DEFAULT_EXCHANGE_ERROR);
        }
        DefinitionsImage current = definitions.currentImage();
        if (current == null) {
            return DefinitionSubmitter.whenCurrent(definitions).thenCompose(ignored -> declarePassive(name));
        }
        if (current.exchange(name) != null) {
            return submitter.awaitPropagation();
        }
        return definitions
                .fetchLatest()
                .thenCompose(
                        image -> image.exchange(name) != null ? submitter.awaitPropagation() : exchangeNotFound(name))
                .exceptionallyCompose(error -> DefinitionSubmitter.failed(DefinitionSubmitter.translate(error)));
    }

    CompletionStage<Void> delete(ExchangeName name, boolean ifUnused) {
        DefinitionChange change = new DefinitionChange.DeleteExchange(name, ifUnused);
        ExchangeDefinition exchange = definitions.image().exchange(name);
        // Only an unconditional deletion drops the delayed messages.
        QueueHandle delayed = exchange != null && DelayQueue.isNeededBy(exchange) && !ifUnused
                ? queues.find(DelayQueue.nameFor(name))
                : null;
        if (delayed == null) {
            return ignoreNotFound(submitter.submit(change));
        }
        return ignoreNotFound(removals.fetchCounts(delayed)
                .thenCompose(counts -> submitter.submit(change).thenApply(outcome -> {
                    removals.report(Removal.ofDeletion(
                            name,
                            counts == null ? DroppedMessages.UNKNOWN : DroppedMessages.exactly(counts.messages())));
                    return outcome;
                })));
    }

    CompletionStage<Void> bind(BindingDefinition binding) {
        DefinitionsImage image = definitions.currentImage();
        if (image == null) {
            return DefinitionSubmitter.whenCurrent(definitions).thenCompose(current -> bind(binding));
        }
        if (image.hasBinding(binding)) {
            return submitter.awaitPropagation();
        }
        ExchangeDefinition source = image.exchange(binding.source());
        Optional<String> invalid = source == null
                ? Optional.empty()
                : Exchange.validateBinding(source, binding.bindingKey(), binding.arguments());
        if (invalid.isPresent() && !involvesDefaultExchange(binding)) {
            return refused(BrokerException.Kind.PRECONDITION_FAILED, invalid.get());
        }
        if (source == null && !involvesDefaultExchange(binding)) {
            // This node may not have seen the source exchange yet. Fetch the latest definitions, and validate again.
            return definitions
                    .fetchLatest()
                    .exceptionallyCompose(error -> DefinitionSubmitter.failed(DefinitionSubmitter.translate(error)))
                    .thenCompose(latest -> latest.exchange(binding.source()) == null
                            ? exchangeNotFound(binding.source())
                            : bind(binding));
        }
        return submitter.submit(new DefinitionChange.Bind(binding)).thenApply(outcome -> null);
    }

    CompletionStage<Void> unbind(BindingDefinition binding) {
        return ignoreNotFound(submitter.submit(new DefinitionChange.Unbind(binding)));
    }

    private static boolean involvesDefaultExchange(BindingDefinition binding) {
        return binding.source().value().isEmpty()
                || (binding.destination().kind() == Kind.EXCHANGE
                        && binding.destination().name().isEmpty());
    }

    /** Treats NOT_FOUND as success, so that deletions are idempotent. */
    private static CompletionStage<Void> ignoreNotFound(CompletionStage<?> stage) {
        return stage.<Void>thenApply(outcome -> null).exceptionallyCompose(error -> {
            return isNotFound(error) ? completed() : DefinitionSubmitter.failed(DefinitionSubmitter.translate(error));
        });
    }

    private static CompletionStage<Void> exchangeNotFound(ExchangeName name) {
        return refused(BrokerException.Kind.NOT_FOUND, "no exchange " + name);
    }

    private static CompletionStage<Void> completed() {
        return CompletableFuture.completedFuture(null);
    }
}
