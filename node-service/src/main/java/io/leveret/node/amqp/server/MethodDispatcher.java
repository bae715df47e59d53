package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AccessMethod;
import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ChannelMethod;
import io.leveret.node.amqp.wire.ConfirmMethod;
import io.leveret.node.amqp.wire.ExchangeMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.amqp.wire.ReplicationMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.amqp.wire.TxMethod;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.clients.channel.ChannelConsumers;
import io.leveret.node.clients.channel.ChannelPublisher;
import io.leveret.node.clients.channel.ChannelTransaction;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** Dispatches each method on an open channel to its handler. Runs {@code close} on the client's channel.close. */
record MethodDispatcher(
        AmqpChannelContext channel,
        AmqpConnection connection,
        ChannelTopology topology,
        ChannelConsumers consumers,
        ChannelPublisher publisher,
        ChannelTransaction transaction,
        ReplicationRequestAssembler replication,
        Runnable close) {
    private static final Map<Class<?>, BiConsumer<MethodDispatcher, Method>> HANDLERS = new IdentityHashMap<>();

    static {
        register(ChannelMethod.Open.class, (dispatcher, method) -> {
            throw AmqpException.connection(ReplyCode.CHANNEL_ERROR, "second 'channel.open' seen");
        });
        register(ChannelMethod.Flow.class, MethodDispatcher::handleFlow);
        register(ChannelMethod.Close.class, (dispatcher, method) -> dispatcher.close.run());
        register(
                AccessMethod.Request.class,
                (dispatcher, method) -> dispatcher.channel.send(new AccessMethod.RequestOk(1)));
        register(ExchangeMethod.Declare.class, (dispatcher, method) -> dispatcher.topology.declareExchange(method));
        register(ExchangeMethod.Delete.class, (dispatcher, method) -> dispatcher.topology.deleteExchange(method));
        register(ExchangeMethod.Bind.class, (dispatcher, method) -> dispatcher.topology.bindExchange(method));
        register(ExchangeMethod.Unbind.class, (dispatcher, method) -> dispatcher.topology.unbindExchange(method));
        register(QueueMethod.Declare.class, (dispatcher, method) -> dispatcher.topology.declareQueue(method));
        register(QueueMethod.Bind.class, (dispatcher, method) -> dispatcher.topology.bindQueue(method));
        register(QueueMethod.Unbind.class, (dispatcher, method) -> dispatcher.topology.unbindQueue(method));
        register(QueueMethod.Purge.class, (dispatcher, method) -> dispatcher.topology.purgeQueue(method));
        register(QueueMethod.Delete.class, (dispatcher, method) -> dispatcher.topology.deleteQueue(method));
        register(BasicMethod.Qos.class, MethodDispatcher::handleQos);
        register(BasicMethod.Consume.class, MethodDispatcher::handleConsume);
        register(BasicMethod.Cancel.class, MethodDispatcher::handleCancel);
        // Only publishes with the unsupported immediate flag get here. All others go to the ChannelPublisher.
        register(BasicMethod.Publish.class, (dispatcher, method) -> {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "immediate=true");
        });
        register(BasicMethod.Get.class, MethodDispatcher::handleGet);
        register(BasicMethod.Ack.class, MethodDispatcher::handleAck);
        register(BasicMethod.Reject.class, MethodDispatcher::handleReject);
        register(BasicMethod.Nack.class, MethodDispatcher::handleNack);
        register(BasicMethod.Recover.class, MethodDispatcher::handleRecover);
        register(BasicMethod.RecoverAsync.class, (dispatcher, method) -> dispatcher.requeueAll(method.isRequeue()));
        register(ConfirmMethod.Select.class, MethodDispatcher::handleConfirmSelect);
        register(
                TxMethod.Select.class,
                (dispatcher, method) ->
                        dispatcher.transaction.select(() -> dispatcher.channel.send(new TxMethod.SelectOk())));
        register(
                TxMethod.Commit.class,
                (dispatcher, method) ->
                        dispatcher.transaction.commit(() -> dispatcher.channel.send(new TxMethod.CommitOk())));
        register(TxMethod.Rollback.class, (dispatcher, method) -> dispatcher.handleRollback());
        register(ReplicationMethod.class, (dispatcher, method) -> dispatcher.replication.onFragment(method));
        // Ignore these replies. A close-ok here is left over from an earlier channel with the same number.
        register(ChannelMethod.FlowOk.class, (dispatcher, method) -> {});
        register(ChannelMethod.CloseOk.class, (dispatcher, method) -> {});
        register(BasicMethod.CancelOk.class, (dispatcher, method) -> {});
    }

    private static <M extends Method> void register(Class<M> type, BiConsumer<MethodDispatcher, M> handler) {
        HANDLERS.put(type, (dispatcher, method) -> handler.accept(dispatcher, type.cast(method)));
    }

    void dispatch(Method method) {
        BiConsumer<MethodDispatcher, Method> handler = HANDLERS.get(method.getClass());
        if (handler == null) {
            throw AmqpException.connection(ReplyCode.COMMAND_INVALID, "unimplemented method");
        }
        handler.accept(this, method);
    }

    private void handleFlow(ChannelMethod.Flow method) {
        if (!method.isActive()) {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "active=false");
        }
        channel.send(new ChannelMethod.FlowOk(true));
    }

    private void handleQos(BasicMethod.Qos method) {
        if (method.prefetchSize() != 0) {
            throw AmqpException.connection(
                    ReplyCode.NOT_IMPLEMENTED,
                    "prefetch_size!=0 (" + Integer.toUnsignedString(method.prefetchSize()) + ")");
        }
        if (method.isGlobal() || connection.handshake().isQosPerChannel()) {
            consumers.setChannelPrefetch(method.prefetchCount(), method.isGlobal());
        } else {
            consumers.setConsumerPrefetch(method.prefetchCount());
        }
        channel.send(new BasicMethod.QosOk());
    }

    private void handleConsume(BasicMethod.Consume method) {
        consumers.consume(
                new ChannelConsumers.ConsumeRequest(
                        channel.resolveQueue(method.queue()),
                        method.consumerTag(),
                        method.isNoAck(),
                        method.isExclusive(),
                        method.arguments()),
                tag -> maybeReply(method.isNoWait(), new BasicMethod.ConsumeOk(tag)));
    }

    private void maybeReply(boolean isNoWait, Method reply) {
        if (!isNoWait) {
            channel.send(reply);
        }
    }

    private void handleCancel(BasicMethod.Cancel method) {
        String tag = method.consumerTag();
        consumers.cancel(tag, () -> maybeReply(method.isNoWait(), new BasicMethod.CancelOk(tag)));
    }

    private void handleGet(BasicMethod.Get method) {
        consumers.get(channel.resolveQueue(method.queue()), method.isNoAck(), result -> {
            if (result == null) {
                channel.send(new BasicMethod.GetEmpty());
            } else {
                Message message = result.message();
                channel.send(
                        new BasicMethod.GetOk(
                                result.tag(),
                                result.isRedelivered(),
                                message.exchange(),
                                message.routingKey(),
                                result.ready()),
                        message);
            }
        });
    }

    private void handleAck(BasicMethod.Ack method) {
        consumers.settle(method.deliveryTag(), method.isMultiple(), Settlement.ACK);
    }

    private void handleReject(BasicMethod.Reject method) {
        consumers.settle(method.deliveryTag(), false, method.isRequeue() ? Settlement.REQUEUE : Settlement.REJECT);
    }

    private void handleNack(BasicMethod.Nack method) {
        consumers.settle(
                method.deliveryTag(), method.isMultiple(), method.isRequeue() ? Settlement.RETURN : Settlement.REJECT);
    }

    private void handleRecover(BasicMethod.Recover method) {
        requeueAll(method.isRequeue());
        channel.send(new BasicMethod.RecoverOk());
    }

    private void requeueAll(boolean isRequeue) {
        if (!isRequeue) {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "requeue=false");
        }
        consumers.recover();
    }

    private void handleConfirmSelect(ConfirmMethod.Select method) {
        publisher.enableConfirms();
        maybeReply(method.isNoWait(), new ConfirmMethod.SelectOk());
    }

    private void handleRollback() {
        transaction.rollback();
        channel.send(new TxMethod.RollbackOk());
    }
}
