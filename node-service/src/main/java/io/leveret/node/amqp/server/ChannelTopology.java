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
 * Declares, binds and deletes exchanges and queues for a channel. Checks permissions and answers the client; {@link
 * io.leveret.node.broker.vhost.VirtualHost} has the rules. Used on the connection's event loop.
 */
final class ChannelTopology {
    private final AmqpChannelContext channel;
    private final ConnectionContext context;
    private final ChannelQueues queues;
    private final ChannelPublisher publisher;
    private final DirectReplies replies;

    ChannelTopology(AmqpChannelContext channel, ConnectionContext context, OpenChannel parts) {
        this.queues = parts.queues();
        this.channel = channel;
        this.context = context;
        this.publisher = parts.publisher();
        this.replies = parts.consumers().replies();
    }

    void declareExchange(ExchangeMethod.Declare method) {
        String name = withoutLineEnds(method.exchange());
        if (method.isPassive()) {
            channel.await(
                    context.vhost().inspectExchange(name),
                    nothing -> answer(method.isNoWait(), new ExchangeMethod.DeclareOk()));
            return;
        }
        AccessRefusedException ifNew = context.rights().declareExchange(context.exchange(name), method.arguments());
        ExchangeDefinition definition = new ExchangeDefinition(
                context.exchange(name),
                method.type(),
                method.isDurable(),
                method.isAutoDelete(),
                method.isInternal(),
                method.arguments());
        channel.await(
                context.vhost().declareExchange(definition, ifNew),
                nothing -> answer(method.isNoWait(), new ExchangeMethod.DeclareOk()));
    }

    void deleteExchange(ExchangeMethod.Delete method) {
        String name = withoutLineEnds(method.exchange());
        context.rights().deleteExchange(context.exchange(name));
        channel.await(
                context.vhost().deleteExchange(name, method.isIfUnused()),
                nothing -> answer(method.isNoWait(), new ExchangeMethod.DeleteOk()));
    }

    void bindExchange(ExchangeMethod.Bind method) {
        String destination = withoutLineEnds(method.destination());
        String source = withoutLineEnds(method.source());
        context.rights().bind(context.exchange(destination), context.exchange(source), method.routingKey());
        channel.await(
                context.vhost().bindExchange(destination, source, method.routingKey(), method.arguments()),
                nothing -> answer(method.isNoWait(), new ExchangeMethod.BindOk()));
    }

    void unbindExchange(ExchangeMethod.Unbind method) {
        String destination = withoutLineEnds(method.destination());
        String source = withoutLineEnds(method.source());
        context.rights().bind(context.exchange(destination), context.exchange(source), method.routingKey());
        channel.await(
                context.vhost().unbindExchange(destination, source, method.routingKey(), method.arguments()),
                nothing -> answer(method.isNoWait(), new ExchangeMethod.UnbindOk()));
    }

    void declareQueue(QueueMethod.Declare method) {
        String name = withoutLineEnds(method.queue());
        if (ReplyAddress.isKept(name)) {
            inspectReplies(method, name);
            return;
        }
        if (method.isPassive()) {
            channel.await(
                    publisher.afterPublishes(() -> context.vhost().inspectQueue(name, context.owner())),
                    declared -> declared(method, declared.name().value(), declared.counts()));
            return;
        }
        String chosen = name.isEmpty() ? context.vhost().generateName("amq.gen") : name;
        QueueDeclaration declaration = new QueueDeclaration(
                chosen,
                name.isEmpty(),
                method.isDurable(),
                method.isExclusive(),
                method.isAutoDelete(),
                method.arguments());
        queues.declare(declaration, queue -> declared(method, queue.name().value(), queue.counts()));
    }

    /**
     * Answers a declare of a direct reply-to address, by which a server finds out whether the client still waits for
     * its answer.
     */
    private void inspectReplies(QueueMethod.Declare method, String name) {
        channel.await(replies.isThere(name), isThere -> {
            if (!isThere) {
                throw AmqpException.channel(ReplyCode.NOT_FOUND, "no queue " + context.queue(name));
            }
            declared(method, name, new QueueCounts(0, 0, 1));
        });
    }

    private void declared(QueueMethod.Declare method, String name, QueueCounts counts) {
        channel.rememberQueue(name);
        int ready = (int) Math.min(Integer.MAX_VALUE, counts.ready());
        answer(method.isNoWait(), new QueueMethod.DeclareOk(name, ready, counts.consumers()));
    }

    void bindQueue(QueueMethod.Bind method) {
        String queue = channel.resolveQueue(method.queue());
        String exchange = withoutLineEnds(method.exchange());
        String key = bindingKey(method.queue(), queue, method.routingKey());
        queues.bind(
                queue, exchange, key, method.arguments(), () -> answer(method.isNoWait(), new QueueMethod.BindOk()));
    }

    void unbindQueue(QueueMethod.Unbind method) {
        String queue = channel.resolveQueue(method.queue());
        String exchange = withoutLineEnds(method.exchange());
        String key = bindingKey(method.queue(), queue, method.routingKey());
        context.rights().bind(context.queue(queue), context.exchange(exchange), key);
        channel.await(
                context.vhost().unbindQueue(queue, exchange, key, method.arguments(), context.owner()),
                nothing -> channel.send(new QueueMethod.UnbindOk()));
    }

    /** The binding key is the name of the queue when the client gives neither queue nor key. */
    private static String bindingKey(String askedQueue, String queue, String routingKey) {
        return askedQueue.isEmpty() && routingKey.isEmpty() ? queue : routingKey;
    }

    void purgeQueue(QueueMethod.Purge method) {
        String queue = channel.resolveQueue(method.queue());
        context.rights().readQueue(context.queue(queue));
        channel.await(
                publisher.afterPublishes(() -> context.vhost().purge(queue, context.owner())),
                count -> answer(method.isNoWait(), new QueueMethod.PurgeOk(limited(count))));
    }

    void deleteQueue(QueueMethod.Delete method) {
        String queue = channel.resolveQueue(method.queue());
        queues.delete(
                queue,
                method.isIfUnused(),
                method.isIfEmpty(),
                count -> answer(method.isNoWait(), new QueueMethod.DeleteOk(limited(count))));
    }

    private void answer(boolean isNoWait, Method method) {
        if (!isNoWait) {
            channel.send(method);
        }
    }

    private static int limited(long count) {
        return (int) Math.min(Integer.MAX_VALUE, count);
    }

    /** Removes carriage returns and line feeds from a name, as RabbitMQ does. */
    static String withoutLineEnds(String name) {
        if (name.indexOf('\n') < 0 && name.indexOf('\r') < 0) {
            return name;
        }
        return name.replace("\n", "").replace("\r", "");
    }
}
