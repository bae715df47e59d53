package io.leveret.node.amqp.wire;

/** The methods of the AMQP class {@code tx}. */
public sealed interface TxMethod extends Method {
    int CLASS_ID = 90;

    /** Client: enters transaction mode. */
    record Select() implements TxMethod {}

    /** Server: the channel is in transaction mode. */
    record SelectOk() implements TxMethod {}

    /** Client: commits the transaction. */
    record Commit() implements TxMethod {}

    /** Server: the transaction is committed. */
    record CommitOk() implements TxMethod {}

    /** Client: rolls the transaction back. */
    record Rollback() implements TxMethod {}

    /** Server: the transaction is rolled back. */
    record RollbackOk() implements TxMethod {}
}
