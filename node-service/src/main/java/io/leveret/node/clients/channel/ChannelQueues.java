package io.leveret.node.clients.channel;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.vhost.DeclarationBatch;
import io.leveret.node.broker.vhost.DeclaredQueue;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Declares, binds and deletes queues for a channel, with permission checks. Used on the connection's event loop. */
public final class ChannelQueues {
    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelPublisher publisher;
    private final BooleanSupplier isClosed;

    /** {@code isClosed} tests whether the connection has closed, in which case its exclusive queues are deleted. */
    ChannelQueues(
            ChannelContext channel, ConnectionContext context, ChannelPublisher publisher, BooleanSupplier isClosed) {
        this.channel = channel;
        this.context = context;
        this.publisher = publisher;
        this.isClosed = isClosed;
    }

    public void declare(QueueDeclaration declaration, Consumer<DeclaredQueue> onDone) {
        channel.runAuthorized(() -> {
            AccessRefusedException absentError = context.permissions()
                    .checkDeclareQueue(context.queueName(declaration.name()), declaration.arguments());
            CompletionStage<DeclaredQueue> declared = publisher.afterPublishes(
                    () -> context.vhost().declareQueue(declaration, context.owner(), absentError));
            if (declaration.isExclusive()) {
                declared.whenComplete((queue, error) -> context.executor().run(this::deleteQueuesIfClosed));
            }
            channel.await(declared, onDone);
        });
    }

    /** Commits declarations whose permissions were checked. The callback receives false if none took effect. */
    public void commit(DeclarationBatch batch, Consumer<Boolean> onDone) {
        CompletionStage<Boolean> committed = publisher.afterPublishes(batch::commit);
        committed.whenComplete((result, error) -> context.executor().run(this::deleteQueuesIfClosed));
        channel.await(committed, onDone);
    }

    /** Deletes the exclusive queues again if the connection closed while one of them was being declared. */
    private void deleteQueuesIfClosed() {
        if (isClosed.getAsBoolean()) {
            context.vhost().deleteExclusiveQueues(context.owner());
        }
    }

    public void bind(String queue, String exchange, String key, Map<String, Object> args, Runnable onDone) {
        channel.runAuthorized(() -> {
            context.permissions().checkBind(context.queueName(queue), context.exchangeName(exchange), key);
            channel.await(
                    context.vhost().bindQueue(queue, exchange, key, args, context.owner()), ignored -> onDone.run());
        });
    }

    /** Deletes a queue. The callback receives the number of messages that were in it. */
    public void delete(String queue, boolean ifUnused, boolean ifEmpty, Consumer<Long> onDone) {
        channel.runAuthorized(() -> {
            context.permissions().checkDeleteQueue(context.queueName(queue));
            // The publishes and rejections of the current batch must reach the queue first.
            CompletionStage<Long> deleted = CompletableFuture.completedFuture(context.vhost())
                    .thenComposeAsync(
                            vhost -> vhost.deleteQueue(queue, ifUnused, ifEmpty, context.owner()),
                            context.executor()::atEndOfBatch);
            channel.await(deleted, onDone);
        });
    }
}
