package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** An AMQP 0-9-1 method. Each method is a record, and the records are grouped by AMQP class. */
public sealed interface Method
        permits ConnectionMethod,
                ChannelMethod,
                AccessMethod,
                ExchangeMethod,
                QueueMethod,
                BasicMethod,
                ConfirmMethod,
                TxMethod,
                ReplicationMethod {
    /** Returns the class id in the high 16 bits and the method id in the low 16 bits. */
    default int id() {
        return MethodRegistry.id(getClass());
    }

    /** Writes the arguments, if the method has any. */
    default void write(ByteBuf out) {}

    default int classId() {
        return id() >>> 16;
    }

    default int methodId() {
        return id() & 0xffff;
    }
}
