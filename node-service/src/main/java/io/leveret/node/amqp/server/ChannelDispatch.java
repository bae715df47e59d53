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

/**
 * Hands each method of an open channel to the part that runs it.
 *
 * @param close ends the channel on the client's channel.close
 */
record ChannelDispatch(
        ChannelContext channel,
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
        consumers.qos(method);
    }

    @Override
    public void onBasicConsume(BasicMethod.Consume method) {
        consumers.consume(method);
    }

    @Override
    public void onBasicCancel(BasicMethod.Cancel method) {
        consumers.cancel(method);
    }

    @Override
    public void onBasicPublish(BasicMethod.Publish method) {
        throw new IllegalStateException("a publish without its content");
    }

    @Override
    public void onBasicGet(BasicMethod.Get method) {
        consumers.get(method);
    }

    @Override
    public void onBasicAck(BasicMethod.Ack method) {
        consumers.ack(method);
    }

    @Override
    public void onBasicReject(BasicMethod.Reject method) {
        consumers.reject(method);
    }

    @Override
    public void onBasicNack(BasicMethod.Nack method) {
        consumers.nack(method);
    }

    @Override
    public void onBasicRecover(BasicMethod.Recover method) {
        consumers.recover(method.isRequeue());
        channel.send(new BasicMethod.RecoverOk());
    }

    @Override
    public void onBasicRecoverAsync(BasicMethod.RecoverAsync method) {
        consumers.recover(method.isRequeue());
    }

    @Override
    public void onConfirmSelect(ConfirmMethod.Select method) {
        publisher.select();
        if (!method.isNoWait()) {
            channel.send(new ConfirmMethod.SelectOk());
        }
    }

    @Override
    public void onAccessRequest(AccessMethod.Request method) {
        channel.send(new AccessMethod.RequestOk(1));
    }

    @Override
    public void onTxSelect(TxMethod.Select method) {
        transaction.select();
    }

    @Override
    public void onTxCommit(TxMethod.Commit method) {
        transaction.commit();
    }

    @Override
    public void onTxRollback(TxMethod.Rollback method) {
        transaction.rollback();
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
