package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.HeapEstimate;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.exchange.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;

/**
 * Collects declarations of one connection, to commit them together. It accepts only those that succeed on the local definitions, and leaves all errors to {@link VirtualHost}. Adding has no side effects. The caller checks permissions. Not thread-safe. Holds at most {@code maxSize} declarations, with {@link #MEAN_ARGUMENT_BYTES} for each.
 */
public final class DeclarationBatch {
    private static final int MEAN_ARGUMENT_BYTES = 1 << 10;

    private final QueueDeclarations queues;
    private final LongAdder declareCount;
    private final String owner;
    private final int maxSize;
    private final List<DefinitionChange> changes = new ArrayList<>();

    /** The definitions as they will be after the accepted declarations. */
    private DefinitionsImage image;

    private int size;
    private long argumentBytes;

    DeclarationBatch(
            QueueDeclarations queues, LongAdder declareCount, String owner, int maxSize, DefinitionsImage image) {
        this.queues = queues;
        this.declareCount = declareCount;
        this.owner = owner;
        this.maxSize = maxSize;
        this.image = image;
    }

    /** Adds a queue, or returns false if it must be declared individually. */
    public boolean addQueue(QueueDeclaration queue) {
        DefinitionChange change = queues.planCreation(queue, owner, image);
        return change != null && add(change, queue.arguments());
    }

    /** Adds an exchange, or returns false if it must be declared individually. */
    public boolean addExchange(ExchangeDefinition exchange) {
        return Exchange.isKnownType(exchange.type())
                && !exchange.name().value().isEmpty()
                && !DelayQueue.isNeededBy(exchange)
                && ExchangeDeclarations.validateArguments(exchange).isEmpty()
                && add(new DefinitionChange.DeclareExchange(exchange), exchange.arguments());
    }

    /** Adds a binding, or returns false if it must be declared individually. */
    public boolean addBinding(BindingDefinition binding) {
        ExchangeDefinition source = image.exchange(binding.source());
        return source != null
                && isAccessible(binding)
                && Exchange.validateBinding(source, binding.bindingKey(), binding.arguments())
                        .isEmpty()
                && add(new DefinitionChange.Bind(binding), binding.arguments());
    }

    /** Adds the removal of a binding, or returns false if it must be removed individually. */
    public boolean removeBinding(BindingDefinition binding) {
        return isAccessible(binding) && add(new DefinitionChange.Unbind(binding), binding.arguments());
    }

    private boolean isAccessible(BindingDefinition binding) {
        if (binding.destination().kind() != Kind.QUEUE) {
            return true;
        }
        QueueName queue = new QueueName(binding.vhost(), binding.destination().name());
        return !QueueKind.of(queue).isInternal() && !QueueDeclarations.isLocked(image, queue, owner);
    }

    private boolean add(DefinitionChange change, Map<String, Object> arguments) {
        long bytes = HeapEstimate.of(arguments);
        if (size == maxSize || argumentBytes + bytes > (long) maxSize * MEAN_ARGUMENT_BYTES) {
            return false;
        }
        DefinitionChange.AppliedChange applied = change.applyTo(image);
        if (applied.outcome().isRefused()) {
            return false;
        }
        if (applied.outcome().kind() != Outcome.Kind.UNCHANGED) {
            changes.add(change);
        }
        image = applied.image();
        argumentBytes += bytes;
        size++;
        return true;
    }

    /** Returns the number of accepted declarations. */
    public int size() {
        return size;
    }

    /**
     * Completes with true when all nodes route by the declarations, or with false if none has taken effect. Fails with a {@link BrokerException} if the outcome is unknown.
     */
    public CompletionStage<Boolean> commit() {
        return queues.declareAll(changes, owner).thenApply(isCommitted -> {
            if (isCommitted) {
                declareCount.add(changes.stream()
                        .filter(DefinitionChange.DeclareQueue.class::isInstance)
                        .count());
            }
            return isCommitted;
        });
    }
}
