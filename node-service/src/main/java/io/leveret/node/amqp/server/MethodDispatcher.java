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

/**
 * Hands each method of an open channel to the part that runs it.
 *
 * @param close ends the channel on the client's channel.close
 */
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
        on(ChannelMethod.Open.class, (to, method) -> {
            throw AmqpException.connection(ReplyCode.CHANNEL_ERROR, "second 'channel.open' seen");
        });
        on(ChannelMethod.Flow.class, MethodDispatcher::flow);
        on(ChannelMethod.Close.class, (to, method) -> to.close.run());
        on(AccessMethod.Request.class, (to, method) -> to.channel.send(new AccessMethod.RequestOk(1)));
        on(ExchangeMethod.Declare.class, (to, method) -> to.topology.declareExchange(method));
        on(ExchangeMethod.Delete.class, (to, method) -> to.topology.deleteExchange(method));
        on(ExchangeMethod.Bind.class, (to, method) -> to.topology.bindExchange(method));
        on(ExchangeMethod.Unbind.class, (to, method) -> to.topology.unbindExchange(method));
        on(QueueMethod.Declare.class, (to, method) -> to.topology.declareQueue(method));
        on(QueueMethod.Bind.class, (to, method) -> to.topology.bindQueue(method));
        on(QueueMethod.Unbind.class, (to, method) -> to.topology.unbindQueue(method));
        on(QueueMethod.Purge.class, (to, method) -> to.topology.purgeQueue(method));
        on(QueueMethod.Delete.class, (to, method) -> to.topology.deleteQueue(method));
        on(BasicMethod.Qos.class, MethodDispatcher::qos);
        on(BasicMethod.Consume.class, MethodDispatcher::consume);
        on(BasicMethod.Cancel.class, MethodDispatcher::cancel);
        // Any other publish goes to the publisher with its content.
        on(BasicMethod.Publish.class, (to, method) -> {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "immediate=true");
        });
        on(BasicMethod.Get.class, MethodDispatcher::get);
        on(BasicMethod.Ack.class, MethodDispatcher::ack);
        on(BasicMethod.Reject.class, MethodDispatcher::reject);
        on(BasicMethod.Nack.class, MethodDispatcher::nack);
        on(BasicMethod.Recover.class, MethodDispatcher::recover);
        on(BasicMethod.RecoverAsync.class, (to, method) -> to.requeueAll(method.isRequeue()));
        on(ConfirmMethod.Select.class, MethodDispatcher::selectConfirms);
        on(
                TxMethod.Select.class,
                (to, method) -> to.transaction.select(() -> to.channel.send(new TxMethod.SelectOk())));
        on(
                TxMethod.Commit.class,
                (to, method) -> to.transaction.commit(() -> to.channel.send(new TxMethod.CommitOk())));
        on(TxMethod.Rollback.class, (to, method) -> to.rollback());
        on(ReplicationMethod.class, (to, method) -> to.replication.take(method));
        // The server waits for none of these. A close-ok answers the close of an earlier channel with the same number.
        on(ChannelMethod.FlowOk.class, (to, method) -> {});
        on(ChannelMethod.CloseOk.class, (to, method) -> {});
        on(BasicMethod.CancelOk.class, (to, method) -> {});
    }

    private static <M extends Method> void on(Class<M> type, BiConsumer<MethodDispatcher, M> handler) {
        HANDLERS.put(type, (to, method) -> handler.accept(to, type.cast(method)));
    }

    void run(Method method) {
        BiConsumer<MethodDispatcher, Method> handler = HANDLERS.get(method.getClass());
        if (handler == null) {
            throw AmqpException.connection(ReplyCode.COMMAND_INVALID, "unimplemented method");
        }
        handler.accept(this, method);
    }

    private void flow(ChannelMethod.Flow method) {
        if (!method.isActive()) {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "active=false");
        }
        channel.send(new ChannelMethod.FlowOk(true));
    }

    private void qos(BasicMethod.Qos method) {
        if (method.prefetchSize() != 0) {
            throw AmqpException.connection(
                    ReplyCode.NOT_IMPLEMENTED,
                    "prefetch_size!=0 (" + Integer.toUnsignedString(method.prefetchSize()) + ")");
        }
        if (method.isGlobal() || connection.handshake().isQosPerChannel()) {
            consumers.limitChannel(method.prefetchCount(), method.isGlobal());
        } else {
            consumers.limitEach(method.prefetchCount());
        }
        channel.send(new BasicMethod.QosOk());
    }

    private void consume(BasicMethod.Consume method) {
        consumers.consume(
                new ChannelConsumers.ConsumeRequest(
                        channel.resolveQueue(method.queue()),
                        method.consumerTag(),
                        method.isNoAck(),
                        method.isExclusive(),
                        method.arguments()),
                tag -> answer(method.isNoWait(), new BasicMethod.ConsumeOk(tag)));
    }

    private void answer(boolean isNoWait, Method answer) {
        if (!isNoWait) {
            channel.send(answer);
        }
    }

    private void cancel(BasicMethod.Cancel method) {
        String tag = method.consumerTag();
        consumers.cancel(tag, () -> answer(method.isNoWait(), new BasicMethod.CancelOk(tag)));
    }

    private void get(BasicMethod.Get method) {
        consumers.get(channel.resolveQueue(method.queue()), method.isNoAck(), got -> {
            if (got == null) {
                channel.send(new BasicMethod.GetEmpty());
            } else {
                Message message = got.message();
                channel.send(
                        new BasicMethod.GetOk(
                                got.tag(), got.isRedelivered(), message.exchange(), message.routingKey(), got.ready()),
                        message);
            }
        });
    }

    private void ack(BasicMethod.Ack method) {
        consumers.settle(method.deliveryTag(), method.isMultiple(), Settlement.ACK);
    }

    private void reject(BasicMethod.Reject method) {
        consumers.settle(method.deliveryTag(), false, method.isRequeue() ? Settlement.REQUEUE : Settlement.REJECT);
    }

    private void nack(BasicMethod.Nack method) {
        consumers.settle(
                method.deliveryTag(), method.isMultiple(), method.isRequeue() ? Settlement.REQUEUE : Settlement.REJECT);
    }

    private void recover(BasicMethod.Recover method) {
        requeueAll(method.isRequeue());
        channel.send(new BasicMethod.RecoverOk());
    }

    private void requeueAll(boolean isRequeue) {
        if (!isRequeue) {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "requeue=false");
        }
        consumers.recover();
    }

    private void selectConfirms(ConfirmMethod.Select method) {
        publisher.select();
        answer(method.isNoWait(), new ConfirmMethod.SelectOk());
    }

    private void rollback() {
        transaction.rollback();
        channel.send(new TxMethod.RollbackOk());
    }
}
