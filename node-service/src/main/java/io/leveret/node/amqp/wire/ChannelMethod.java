package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** The methods of the AMQP class {@code channel}. */
public sealed interface ChannelMethod extends Method {
    int CLASS_ID = 20;

    /** Client: opens a channel. */
    record Open() implements ChannelMethod {
        static Open read(MethodReader in) {
            in.shortString();
            return new Open();
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(0);
        }
    }

    /** Server: the channel is open. */
    record OpenOk() implements ChannelMethod {
        static OpenOk read(MethodReader in) {
            in.longString();
            return new OpenOk();
        }

        @Override
        public void write(ByteBuf out) {
            out.writeInt(0);
        }
    }

    /** Client or server: stops or starts the flow of messages. */
    record Flow(boolean isActive) implements ChannelMethod {
        static Flow read(MethodReader in) {
            return new Flow(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isActive);
        }
    }

    /** Client or server: confirms a flow change. */
    record FlowOk(boolean isActive) implements ChannelMethod {
        static FlowOk read(MethodReader in) {
            return new FlowOk(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isActive);
        }
    }

    /** Client or server: closes the channel. */
    record Close(int replyCode, String replyText, int failedClassId, int failedMethodId) implements ChannelMethod {
        static Close read(MethodReader in) {
            return new Close(in.shortInt(), in.shortString(), in.shortInt(), in.shortInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(replyCode);
            FieldWriter.writeShortString(out, replyText);
            out.writeShort(failedClassId);
            out.writeShort(failedMethodId);
        }
    }

    /** Client or server: confirms that the channel is closed. */
    record CloseOk() implements ChannelMethod {}
}
