package io.leveret.node.mqtt;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.vhost.DeclarationBatch;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.clients.ConnectionContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Commits changes of a session's queues and bindings in order, in as few metadata commands as possible. Owned by the
 * connection's event loop. Holds a few changes for each filter of a {@link SubscriptionBatch} or a resumed session.
 */
final class TopologyUpdate {
    /** Each queue is followed by a binding, so a command stays within the 256 queues of an imported batch. */
    static final int MAX_CHANGES_PER_COMMAND = 512;

    private final SessionContext session;
    private final ConnectionContext context;
    private final Consumer<CompletionStage<?>> onSubmitted;
    private final List<Change> changes = new ArrayList<>();

    private sealed interface Change {}

    private record Declare(QueueDeclaration queue) implements Change {}

    private record Bind(BindingDefinition binding) implements Change {}

    private record Unbind(BindingDefinition binding) implements Change {}

    TopologyUpdate(SessionContext session, Consumer<CompletionStage<?>> onSubmitted) {
        this.session = session;
        this.context = session.connection();
        this.onSubmitted = onSubmitted;
    }

    void declare(QueueDeclaration queue) {
        changes.add(new Declare(queue));
    }

    void bind(BindingDefinition binding) {
        changes.add(new Bind(binding));
    }

    void unbind(BindingDefinition binding) {
        changes.add(new Unbind(binding));
    }

    /**
     * Commits the changes, and runs {@code onCommitted} as the channel's next step once all nodes route by them.
     *
     * @param onRefused runs instead if a command is refused, and the earlier commands stay in effect. If it is null,
     *     the changes of that command are submitted individually, and an error closes the connection
     */
    void commit(Runnable onCommitted, @Nullable Runnable onRefused) {
        commitFrom(0, onCommitted, onRefused);
    }

    private void commitFrom(int start, Runnable onCommitted, @Nullable Runnable onRefused) {
        DeclarationBatch batch = context.vhost().newBatch(context.owner(), MAX_CHANGES_PER_COMMAND);
        if (batch == null) {
            Runnable retry = () -> commitFrom(start, onCommitted, onRefused);
            session.runFirst(List.of(() -> session.withDefinitions(image -> retry.run())));
            return;
        }
        int next = start;
        while (next < changes.size() && tryAdd(batch, changes.get(next))) {
            next++;
        }
        boolean isFirstRefused = next == start && !changes.isEmpty();
        int end = isFirstRefused ? start + 1 : next;
        Runnable rest = end == changes.size() ? onCommitted : () -> commitFrom(end, onCommitted, onRefused);
        CompletionStage<Boolean> committed = isFirstRefused ? CompletableFuture.completedFuture(false) : batch.commit();
        onSubmitted.accept(committed);
        session.await(committed, isCommitted -> {
            if (isCommitted) {
                session.runFirst(List.of(rest));
            } else if (onRefused != null) {
                session.runFirst(List.of(onRefused));
            } else {
                session.runFirst(List.of(() -> submitIndividually(changes.subList(start, end)), rest));
            }
        });
    }

    private static boolean tryAdd(DeclarationBatch batch, Change change) {
        if (change instanceof Declare declare) {
            return batch.addQueue(declare.queue);
        }
        return change instanceof Bind bind
                ? batch.addBinding(bind.binding)
                : batch.removeBinding(((Unbind) change).binding);
    }

    /** Binds before it unbinds, so that a changed subscription misses nothing. */
    private void submitIndividually(List<Change> refused) {
        List<Runnable> steps = new ArrayList<>();
        for (Change change : refused) {
            if (change instanceof Declare declare) {
                steps.add(() -> session.withDefinitions(image -> {
                    if (image.queue(context.queueName(declare.queue.name())) == null) {
                        submitAll(List.of(declare));
                    }
                }));
            }
        }
        steps.add(
                () -> submitAll(refused.stream().filter(Bind.class::isInstance).toList()));
        steps.add(() ->
                submitAll(refused.stream().filter(Unbind.class::isInstance).toList()));
        session.runFirst(steps);
    }

    private void submitAll(List<Change> concurrent) {
        CompletableFuture<Void> all = CompletableFuture.allOf(concurrent.stream()
                .map(change -> submit(change).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
        onSubmitted.accept(all);
        session.await(all, ignored -> {});
    }

    private CompletionStage<?> submit(Change change) {
        VirtualHost vhost = context.vhost();
        if (change instanceof Declare declare) {
            return vhost.declareQueue(declare.queue, context.owner());
        }
        BindingDefinition binding = change instanceof Bind bind ? bind.binding : ((Unbind) change).binding;
        String queue = binding.destination().name();
        String exchange = binding.source().value();
        return change instanceof Bind
                ? vhost.bindQueue(queue, exchange, binding.bindingKey(), binding.arguments(), context.owner())
                : vhost.unbindQueue(queue, exchange, binding.bindingKey(), binding.arguments(), context.owner());
    }
}
