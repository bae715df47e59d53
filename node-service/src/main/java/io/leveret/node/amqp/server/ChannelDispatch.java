package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AccessMethod;
import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ChannelMethod;
import io.leveret.node.amqp.wire.ConfirmMethod;
import io.leveret.node.amqp.wire.ExchangeMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.MethodVisitor;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.amqp.wire.ReplicationMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.amqp.wire.TxMethod;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.clients.ChannelConsumers;
import io.leveret.node.clients.ChannelPublisher;
import io.leveret.node.clients.ChannelTransaction;

/**
 * Hands each method of an open channel to the part that runs it.
 *
 * @param close ends the channel on the client's channel.close
 */
record ChannelDispatch(
        MethodChannel channel,
        AmqpConnection connection,
        ChannelTopology topology,
        ChannelConsumers consumers,
        ChannelPublisher publisher,
        ChannelTransaction transaction,
        ChannelReplication replication,
        Runnable close)
        implements MethodVisitor {
    @Override
    public void onChannelOpen(ChannelMethod.Open method) {
        throw AmqpException.connection(ReplyCode.CHANNEL_ERROR, "second 'channel.open' seen");
    }

    @Override
    public void onChannelFlow(ChannelMethod.Flow method) {
        if (!method.isActive()) {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "active=false");
        }
        channel.send(new ChannelMethod.FlowOk(true));
    }

    @Override
    public void onChannelClose(ChannelMethod.Close method) {
        close.run();
    }

    @Override
    public void onExchangeDeclare(ExchangeMethod.Declare method) {
        topology.declareExchange(method);
    }

    @Override
    public void onExchangeDelete(ExchangeMethod.Delete method) {
        topology.deleteExchange(method);
    }

    @Override
    public void onExchangeBind(ExchangeMethod.Bind method) {
        topology.bindExchange(method);
    }

    @Override
    public void onExchangeUnbind(ExchangeMethod.Unbind method) {
        topology.unbindExchange(method);
    }

    @Override
    public void onQueueDeclare(QueueMethod.Declare method) {
        topology.declareQueue(method);
    }

    @Override
    public void onQueueBind(QueueMethod.Bind method) {
        topology.bindQueue(method);
    }

    @Override
    public void onQueueUnbind(QueueMethod.Unbind method) {
        topology.unbindQueue(method);
    }

    @Override
    public void onQueuePurge(QueueMethod.Purge method) {
        topology.purgeQueue(method);
    }

    @Override
    public void onQueueDelete(QueueMethod.Delete method) {
        topology.deleteQueue(method);
    }

    @Override
    public void onBasicQos(BasicMethod.Qos method) {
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

    @Override
    public void onBasicConsume(BasicMethod.Consume method) {
        consumers.consume(
                new ChannelConsumers.Request(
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

    @Override
    public void onBasicCancel(BasicMethod.Cancel method) {
        String tag = method.consumerTag();
        consumers.cancel(tag, () -> answer(method.isNoWait(), new BasicMethod.CancelOk(tag)));
    }

    @Override
    public void onBasicPublish(BasicMethod.Publish method) {
        // Any other publish goes to the publisher with its content.
        throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "immediate=true");
    }

    @Override
    public void onBasicGet(BasicMethod.Get method) {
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

    @Override
    public void onBasicAck(BasicMethod.Ack method) {
        consumers.settle(method.deliveryTag(), method.isMultiple(), Settlement.ACK);
    }

    @Override
    public void onBasicReject(BasicMethod.Reject method) {
        consumers.settle(method.deliveryTag(), false, method.isRequeue() ? Settlement.REQUEUE : Settlement.REJECT);
    }

    @Override
    public void onBasicNack(BasicMethod.Nack method) {
        consumers.settle(
                method.deliveryTag(), method.isMultiple(), method.isRequeue() ? Settlement.REQUEUE : Settlement.REJECT);
    }

    @Override
    public void onBasicRecover(BasicMethod.Recover method) {
        recover(method.isRequeue());
        channel.send(new BasicMethod.RecoverOk());
    }

    @Override
    public void onBasicRecoverAsync(BasicMethod.RecoverAsync method) {
        recover(method.isRequeue());
    }

    private void recover(boolean isRequeue) {
        if (!isRequeue) {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "requeue=false");
        }
        consumers.recover();
    }

    @Override
    public void onConfirmSelect(ConfirmMethod.Select method) {
        publisher.select();
        answer(method.isNoWait(), new ConfirmMethod.SelectOk());
    }

    @Override
    public void onAccessRequest(AccessMethod.Request method) {
        channel.send(new AccessMethod.RequestOk(1));
    }

    @Override
    public void onTxSelect(TxMethod.Select method) {
        transaction.select(() -> channel.send(new TxMethod.SelectOk()));
    }

    @Override
    public void onTxCommit(TxMethod.Commit method) {
        transaction.commit(() -> channel.send(new TxMethod.CommitOk()));
    }

    @Override
    public void onTxRollback(TxMethod.Rollback method) {
        transaction.rollback();
        channel.send(new TxMethod.RollbackOk());
    }

    @Override
    public void onReplication(ReplicationMethod method) {
        replication.take(method);
    }

    @Override
    public void onUnexpected(Method method) {
        throw AmqpException.connection(ReplyCode.COMMAND_INVALID, "unimplemented method");
    }
}
