package io.leveret.node.amqp.server;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.amqp.wire.ExchangeMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.broker.vhost.DeclarationBatch;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelCommands;
import io.leveret.node.clients.channel.ChannelQueues;
import org.jspecify.annotations.Nullable;

/**
 * Commits a channel's consecutive no-wait declarations and bindings as one {@link DeclarationBatch}, while its later commands wait. A batch ends before the first method that would fail. If the cluster refuses it nevertheless, its methods run individually, so errors and effects are the same as without batching. Owned by the connection's event loop.
 */
final class DeclarationPipeline {
    private static final int MAX_DECLARATIONS = 128;

    private final AmqpChannelContext channel;
    private final ConnectionContext context;
    private final ChannelCommands commands;
    private final ChannelTopology topology;
    private final ChannelQueues queues;

    /** The number of methods of a refused batch that have yet to run. */
    private int refusedCount;

    /** The last queue that the current batch declares, or an empty string. */
    private String lastQueue = "";

    DeclarationPipeline(
            AmqpChannelContext channel,
            ConnectionContext context,
            ChannelCommands commands,
            ChannelTopology topology,
            ChannelQueues queues) {
        this.channel = channel;
        this.context = context;
        this.commands = commands;
        this.topology = topology;
        this.queues = queues;
    }

    static boolean isBatchable(Object command) {
        return (command instanceof QueueMethod.Bind queueBind && queueBind.isNoWait())
                || (command instanceof ExchangeMethod.Bind exchangeBind && exchangeBind.isNoWait())
                || (command instanceof QueueMethod.Declare queue && queue.isNoWait() && !queue.isPassive())
                || (command instanceof ExchangeMethod.Declare exchange && exchange.isNoWait() && !exchange.isPassive());
    }

    /** Runs a batchable method together with those that wait behind it, or else through {@code runAlone}. */
    void run(Method method, Runnable runAlone) {
        DeclarationBatch batch = refusedCount > 0 || commands.waiting().isEmpty() ? null : collect(method);
        if (batch == null || batch.size() < 2) {
            refusedCount = Math.max(0, refusedCount - 1);
            channel.runAuthorized(runAlone);
            return;
        }
        queues.commit(batch, isCommitted -> {
            if (isCommitted) {
                commands.skip(batch.size() - 1);
                if (!lastQueue.isEmpty()) {
                    channel.setLastDeclaredQueue(lastQueue);
                }
            } else {
                refusedCount = batch.size() - 1;
                channel.runAuthorized(runAlone);
            }
        });
    }

    private @Nullable DeclarationBatch collect(Method first) {
        lastQueue = "";
        DeclarationBatch batch = context.vhost().newBatch(context.owner(), MAX_DECLARATIONS);
        if (batch != null && tryAdd(batch, first)) {
            for (Object next : commands.waiting()) {
                if (!isBatchable(next) || !tryAdd(batch, next)) {
                    break;
                }
            }
        }
        return batch;
    }

    @SuppressWarnings("IllegalCatch") // the method throws again in its turn, after the earlier ones have taken effect
    private boolean tryAdd(DeclarationBatch batch, Object method) {
        try {
            if (method instanceof QueueMethod.Declare declare) {
                return addQueue(batch, topology.toDeclaration(declare));
            } else if (method instanceof ExchangeMethod.Declare declare) {
                ExchangeDefinition exchange = topology.toDefinition(declare);
                return context.permissions().checkDeclareExchange(exchange.name(), exchange.arguments()) == null
                        && batch.addExchange(exchange);
            }
            return method instanceof QueueMethod.Bind bind
                    ? addQueueBinding(batch, bind)
                    : addExchangeBinding(batch, (ExchangeMethod.Bind) method);
        } catch (RuntimeException e) {
            return false;
        }
    }

    private boolean addQueue(DeclarationBatch batch, QueueDeclaration queue) {
        boolean isAdded =
                context.permissions().checkDeclareQueue(context.queueName(queue.name()), queue.arguments()) == null
                        && batch.addQueue(queue);
        if (isAdded) {
            lastQueue = queue.name();
        }
        return isAdded;
    }

    private boolean addQueueBinding(DeclarationBatch batch, QueueMethod.Bind method) {
        String queue = channel.resolveQueue(method.queue().isEmpty() ? lastQueue : method.queue());
        ExchangeName source = context.exchangeName(ChannelTopology.stripLineBreaks(method.exchange()));
        String key = ChannelTopology.bindingKey(method.queue(), queue, method.routingKey());
        context.permissions().checkBind(context.queueName(queue), source, key);
        return batch.addBinding(
                new BindingDefinition(source, new Destination(Kind.QUEUE, queue), key, method.arguments()));
    }

    private boolean addExchangeBinding(DeclarationBatch batch, ExchangeMethod.Bind method) {
        String target = ChannelTopology.stripLineBreaks(method.destination());
        ExchangeName source = context.exchangeName(ChannelTopology.stripLineBreaks(method.source()));
        context.permissions().checkBind(context.exchangeName(target), source, method.routingKey());
        return batch.addBinding(new BindingDefinition(
                source, new Destination(Kind.EXCHANGE, target), method.routingKey(), method.arguments()));
    }
}
