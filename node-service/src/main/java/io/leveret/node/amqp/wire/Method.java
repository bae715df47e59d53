package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** A method of AMQP 0-9-1: one record for each, grouped by class. */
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
    /** Class id in the high 16 bits, method id in the low ones. */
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
