package io.leveret.node.amqp.wire;

/**
 * Handles every method that a client may send on a channel. The compiler reports a method that an implementation does
 * not handle. Answers that the server does not wait for are ignored.
 */
public interface MethodVisitor {
    void onChannelOpen(ChannelMethod.Open method);

    void onChannelFlow(ChannelMethod.Flow method);

    /** Ignored: the server never sends channel.flow. */
    default void onChannelFlowOk(ChannelMethod.FlowOk method) {}

    void onChannelClose(ChannelMethod.Close method);

    /** Ignored: it answers the close of an earlier channel with the same number. */
    default void onChannelCloseOk(ChannelMethod.CloseOk method) {}

    void onExchangeDeclare(ExchangeMethod.Declare method);

    void onExchangeDelete(ExchangeMethod.Delete method);

    void onExchangeBind(ExchangeMethod.Bind method);

    void onExchangeUnbind(ExchangeMethod.Unbind method);

    void onQueueDeclare(QueueMethod.Declare method);

    void onQueueBind(QueueMethod.Bind method);

    void onQueueUnbind(QueueMethod.Unbind method);

    void onQueuePurge(QueueMethod.Purge method);

    void onQueueDelete(QueueMethod.Delete method);

    void onBasicQos(BasicMethod.Qos method);

    void onBasicConsume(BasicMethod.Consume method);

    void onBasicCancel(BasicMethod.Cancel method);

    /** Ignored: the server does not wait for the answer to its basic.cancel. */
    default void onBasicCancelOk(BasicMethod.CancelOk method) {}

    /** The message follows in further frames. */
    void onBasicPublish(BasicMethod.Publish method);

    void onBasicGet(BasicMethod.Get method);

    void onBasicAck(BasicMethod.Ack method);

    void onBasicReject(BasicMethod.Reject method);

    void onBasicNack(BasicMethod.Nack method);

    void onBasicRecover(BasicMethod.Recover method);

    void onBasicRecoverAsync(BasicMethod.RecoverAsync method);

    void onConfirmSelect(ConfirmMethod.Select method);

    void onAccessRequest(AccessMethod.Request method);

    void onTxSelect(TxMethod.Select method);

    void onTxCommit(TxMethod.Commit method);

    void onTxRollback(TxMethod.Rollback method);

    void onReplication(ReplicationMethod method);

    /** A method of class connection, or a method that only servers send. */
    void onUnexpected(Method method);
}
