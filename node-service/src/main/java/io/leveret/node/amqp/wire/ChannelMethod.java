package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** The methods of the AMQP class {@code channel}. */
public sealed interface ChannelMethod extends Method {
    int CLASS_ID = 20;

    /** Sent by the client to open a channel. */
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

    /** The server's response to channel.open. */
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

    /** Sent by the client or the server to pause or resume the flow of messages. */
    record Flow(boolean isActive) implements ChannelMethod {
        static Flow read(MethodReader in) {
            return new Flow(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isActive);
        }
    }

    /** The response to channel.flow. */
    record FlowOk(boolean isActive) implements ChannelMethod {
        static FlowOk read(MethodReader in) {
            return new FlowOk(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isActive);
        }
    }

    /** Sent by the client or the server to close the channel. */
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

    /** The response to channel.close. */
    record CloseOk() implements ChannelMethod {}
}
