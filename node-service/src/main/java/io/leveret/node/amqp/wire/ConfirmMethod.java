package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** The methods of the AMQP class {@code confirm}. */
public sealed interface ConfirmMethod extends Method {
    int CLASS_ID = 85;

    /** Sent by the client to enable publisher confirms on the channel. */
    record Select(boolean isNoWait) implements ConfirmMethod {
        static Select read(MethodReader in) {
            return new Select(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isNoWait);
        }
    }

    /** The server's response to confirm.select. */
    record SelectOk() implements ConfirmMethod {}
}
