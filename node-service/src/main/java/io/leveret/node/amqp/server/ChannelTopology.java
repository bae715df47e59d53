package io.leveret.node.amqp.server;

import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ExchangeMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.broker.vhost.ReplyAddress;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelPublisher;
import io.leveret.node.clients.channel.ChannelQueues;
import io.leveret.node.clients.channel.DirectReplies;
import io.leveret.node.clients.channel.OpenChannel;

/**
 * Declares, binds and deletes exchanges and queues for a channel. Checks permissions and replies to the client, while
 * {@link io.leveret.node.broker.vhost.VirtualHost} implements the rules. Owned by the connection's event loop.
 */
final class ChannelTopology {
    private final AmqpChannelContext channel;
    private final ConnectionContext context;
    private final ChannelQueues queues;
    private final ChannelPublisher publisher;
    private final DirectReplies replies;

    ChannelTopology(AmqpChannelContext channel, ConnectionContext context, OpenChannel openChannel) {
        this.queues = openChannel.queues();
        this.channel = channel;
        this.context = context;
        this.publisher = openChannel.publisher();
        this.replies = openChannel.consumers().replies();
    }

    void declareExchange(ExchangeMethod.Declare method) {
        String name = stripLineBreaks(method.exchange());
        if (method.isPassive()) {
            channel.await(
                    context.vhost().declareExchangePassive(name),
                    ignored -> maybeReply(method.isNoWait(), new ExchangeMethod.DeclareOk()));
            return;
        }
        AccessRefusedException refusal =
                context.permissions().checkDeclareExchange(context.exchangeName(name), method.arguments());

        channel.await(
                context.vhost().declareExchange(toDefinition(method), refusal),
                ignored -> maybeReply(method.isNoWait(), new ExchangeMethod.DeclareOk()));
    }

    ExchangeDefinition toDefinition(ExchangeMethod.Declare method) {
        return new ExchangeDefinition(
                context.exchangeName(stripLineBreaks(method.exchange())),
                method.type(),
                method.isDurable(),
                method.isAutoDelete(),
                method.isInternal(),
                method.arguments());
    }

    void deleteExchange(ExchangeMethod.Delete method) {
        String name = stripLineBreaks(method.exchange());
        context.permissions().checkDeleteExchange(context.exchangeName(name));
        channel.await(
                context.vhost().deleteExchange(name, method.isIfUnused()),
                ignored -> maybeReply(method.isNoWait(), new ExchangeMethod.DeleteOk()));
    }

    void bindExchange(ExchangeMethod.Bind method) {
        String target = stripLineBreaks(method.destination());
        String source = stripLineBreaks(method.source());
        context.permissions()
                .checkBind(context.exchangeName(target), context.exchangeName(source), method.routingKey());
        channel.await(
                context.vhost().bindExchange(target, source, method.routingKey(), method.arguments()),
                ignored -> maybeReply(method.isNoWait(), new ExchangeMethod.BindOk()));
    }

    void unbindExchange(ExchangeMethod.Unbind method) {
        String target = stripLineBreaks(method.destination());
        String source = stripLineBreaks(method.source());
        context.permissions()
                .checkBind(context.exchangeName(target), context.exchangeName(source), method.routingKey());
        channel.await(
                context.vhost().unbindExchange(target, source, method.routingKey(), method.arguments()),
                ignored -> maybeReply(method.isNoWait(), new ExchangeMethod.UnbindOk()));
    }

    void declareQueue(QueueMethod.Declare method) {
        String name = stripLineBreaks(method.queue());
        if (ReplyAddress.isReserved(name)) {
            inspectReplyAddress(method, name);
            return;
        }
        if (method.isPassive()) {
            channel.await(
                    publisher.afterPublishes(() -> context.vhost().declareQueuePassive(name, context.owner())),
                    declared -> sendDeclareOk(method, declared.name().value(), declared.counts()));
            return;
        }
        queues.declare(
                toDeclaration(method),
                queue -> sendDeclareOk(method, queue.name().value(), queue.counts()));
    }

    /** Converts the method, and generates a queue name if it has none. */
    QueueDeclaration toDeclaration(QueueMethod.Declare method) {
        String name = stripLineBreaks(method.queue());
        return new QueueDeclaration(
                name.isEmpty() ? context.vhost().generateName("amq.gen") : name,
                name.isEmpty(),
                method.isDurable(),
                method.isExclusive(),
                method.isAutoDelete(),
                method.arguments());
    }

    /** Handles queue.declare of a direct reply-to address, which RPC servers use to check that the caller exists. */
    private void inspectReplyAddress(QueueMethod.Declare method, String name) {
        channel.await(replies.addressExists(name), exists -> {
            if (!exists) {
                throw AmqpException.channel(ReplyCode.NOT_FOUND, "no queue " + context.queueName(name));
            }
            sendDeclareOk(method, name, new QueueCounts(0, 0, 1));
        });
    }

    private void sendDeclareOk(QueueMethod.Declare method, String name, QueueCounts counts) {
        channel.setLastDeclaredQueue(name);
        int ready = (int) Math.min(Integer.MAX_VALUE, counts.ready());
        maybeReply(method.isNoWait(), new QueueMethod.DeclareOk(name, ready, counts.consumers()));
    }

    void bindQueue(QueueMethod.Bind method) {
        String queue = channel.resolveQueue(method.queue());
        String exchange = stripLineBreaks(method.exchange());
        String key = bindingKey(method.queue(), queue, method.routingKey());
        queues.bind(
                queue,
                exchange,
                key,
                method.arguments(),
                () -> maybeReply(method.isNoWait(), new QueueMethod.BindOk()));
    }

    void unbindQueue(QueueMethod.Unbind method) {
        String queue = channel.resolveQueue(method.queue());
        String exchange = stripLineBreaks(method.exchange());
        String key = bindingKey(method.queue(), queue, method.routingKey());
        context.permissions().checkBind(context.queueName(queue), context.exchangeName(exchange), key);
        channel.await(
                context.vhost().unbindQueue(queue, exchange, key, method.arguments(), context.owner()),
                ignored -> channel.send(new QueueMethod.UnbindOk()));
    }

    /** Returns the binding key, which defaults to the queue name if the client gives neither a queue nor a key. */
    static String bindingKey(String requestedQueue, String queue, String routingKey) {
        return requestedQueue.isEmpty() && routingKey.isEmpty() ? queue : routingKey;
    }

    void purgeQueue(QueueMethod.Purge method) {
        String queue = channel.resolveQueue(method.queue());
        context.permissions().checkReadQueue(context.queueName(queue));
        channel.await(
                publisher.afterPublishes(() -> context.vhost().purge(queue, context.owner())),
                count -> maybeReply(method.isNoWait(), new QueueMethod.PurgeOk(clampToInt(count))));
    }

    void deleteQueue(QueueMethod.Delete method) {
        String queue = channel.resolveQueue(method.queue());
        queues.delete(
                queue,
                method.isIfUnused(),
                method.isIfEmpty(),
                count -> maybeReply(method.isNoWait(), new QueueMethod.DeleteOk(clampToInt(count))));
    }

    private void maybeReply(boolean isNoWait, Method method) {
        if (!isNoWait) {
            channel.send(method);
        }
    }

    private static int clampToInt(long count) {
        return (int) Math.min(Integer.MAX_VALUE, count);
    }

    /** Removes carriage returns and line feeds from a name, as RabbitMQ does. */
    static String stripLineBreaks(String name) {
        if (name.indexOf('\n') < 0 && name.indexOf('\r') < 0) {
            return name;
        }
        return name.replace("\n", "").replace("\r", "");
    }
}
