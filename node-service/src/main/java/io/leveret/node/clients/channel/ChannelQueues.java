package io.leveret.node.clients.channel;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.vhost.DeclaredQueue;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Declares, binds and deletes queues for a channel, with the user's rights. Used on the connection's event loop. */
public final class ChannelQueues {
    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelPublisher publisher;
    private final BooleanSupplier isGone;

    /** @param isGone whether the connection has ended. Its exclusive queues are being deleted then */
    ChannelQueues(
            ChannelContext channel, ConnectionContext context, ChannelPublisher publisher, BooleanSupplier isGone) {
        this.channel = channel;
        this.context = context;
        this.publisher = publisher;
        this.isGone = isGone;
    }

    public void declare(QueueDeclaration declaration, Consumer<DeclaredQueue> then) {
        channel.whenChecked(() -> {
            AccessRefusedException ifNew =
                    context.rights().declareQueue(context.queue(declaration.name()), declaration.arguments());
            CompletionStage<DeclaredQueue> declared =
                    publisher.afterPublishes(() -> context.vhost().declareQueue(declaration, context.owner(), ifNew));
            if (declaration.isExclusive()) {
                declared.whenComplete((queue, fault) -> context.executor().run(this::forgetIfGone));
            }
            channel.await(declared, then);
        });
    }

    /**
     * Deletes the exclusive queues again if the connection ended during the declare: the first deletion may have come
     * too early.
     */
    private void forgetIfGone() {
        if (isGone.getAsBoolean()) {
            context.vhost().closeOwner(context.owner());
        }
    }

    public void bind(String queue, String exchange, String key, Map<String, Object> arguments, Runnable then) {
        channel.whenChecked(() -> {
            context.rights().bind(context.queue(queue), context.exchange(exchange), key);
            channel.await(
                    context.vhost().bindQueue(queue, exchange, key, arguments, context.owner()), nothing -> then.run());
        });
    }

    /** @param then gets the number of messages that the queue had */
    public void delete(String queue, boolean isIfUnused, boolean isIfEmpty, Consumer<Long> then) {
        channel.whenChecked(() -> {
            context.rights().deleteQueue(context.queue(queue));
            channel.await(
                    publisher.afterPublishes(
                            () -> context.vhost().deleteQueue(queue, isIfUnused, isIfEmpty, context.owner())),
                    then);
        });
    }
}
