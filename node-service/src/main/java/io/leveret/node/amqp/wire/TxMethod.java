package io.leveret.node.amqp.wire;

/** The methods of the AMQP class {@code tx}. */
public sealed interface TxMethod extends Method {
    int CLASS_ID = 90;

    /** Sent by the client to put the channel into transaction mode. */
    record Select() implements TxMethod {}

    /** The server's response to tx.select. */
    record SelectOk() implements TxMethod {}

    /** Sent by the client to commit the current transaction. */
    record Commit() implements TxMethod {}

    /** The server's response to tx.commit. */
    record CommitOk() implements TxMethod {}

    /** Sent by the client to roll back the current transaction. */
    record Rollback() implements TxMethod {}

    /** The server's response to tx.rollback. */
    record RollbackOk() implements TxMethod {}
}
