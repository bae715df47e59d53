package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** The methods of the AMQP class {@code confirm}. */
public sealed interface ConfirmMethod extends Method {
    int CLASS_ID = 85;

    /** Client: enters confirm mode. */
    record Select(boolean isNoWait) implements ConfirmMethod {
        static Select read(MethodReader in) {
            return new Select(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isNoWait);
        }
    }

    /** Server: the channel is in confirm mode. */
    record SelectOk() implements ConfirmMethod {}
}
