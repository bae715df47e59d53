package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods of the AMQP class {@code basic}: publishing, delivering and acknowledging messages. */
public sealed interface BasicMethod extends Method {
    int CLASS_ID = 60;

    /** Sent by the client to set the prefetch, the maximum number of unacknowledged deliveries. */
    record Qos(int prefetchSize, int prefetchCount, boolean isGlobal) implements BasicMethod {
        static Qos read(MethodReader in) {
            return new Qos(in.longInt(), in.shortInt(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeInt(prefetchSize);
            out.writeShort(prefetchCount);
            FieldWriter.writeBits(out, isGlobal);
        }
    }

    /** The server's response to basic.qos. */
    record QosOk() implements BasicMethod {}

    /** Sent by the client to start a consumer on a queue. */
    record Consume(
            String queue,
            String consumerTag,
            boolean isNoLocal,
            boolean isNoAck,
            boolean isExclusive,
            boolean isNoWait,
            Map<String, @Nullable Object> arguments)
            implements BasicMethod {
        static Consume read(MethodReader in) {
            in.shortInt();
            return new Consume(in.shortString(), in.shortString(), in.bit(), in.bit(), in.bit(), in.bit(), in.table());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeShortString(out, consumerTag);
            FieldWriter.writeBits(out, isNoLocal, isNoAck, isExclusive, isNoWait);
            FieldWriter.writeTable(out, arguments);
        }
    }

    /** The server's response to basic.consume, with the consumer tag. */
    record ConsumeOk(String consumerTag) implements BasicMethod {
        static ConsumeOk read(MethodReader in) {
            return new ConsumeOk(in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, consumerTag);
        }
    }

    /** Sent by the client or the server to cancel a consumer. */
    record Cancel(String consumerTag, boolean isNoWait) implements BasicMethod {
        static Cancel read(MethodReader in) {
            return new Cancel(in.shortString(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, consumerTag);
            FieldWriter.writeBits(out, isNoWait);
        }
    }

    /** The response to basic.cancel. */
    record CancelOk(String consumerTag) implements BasicMethod {
        static CancelOk read(MethodReader in) {
            return new CancelOk(in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, consumerTag);
        }
    }

    /** Sent by the client to publish a message. The content frames follow. */
    record Publish(String exchange, String routingKey, boolean isMandatory, boolean isImmediate)
            implements BasicMethod {
        public static final int ID = MethodRegistry.id(Publish.class);

        static Publish read(MethodReader in) {
            in.shortInt();
            return new Publish(in.cachedShortString(), in.messageKey(), in.bit(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeMessageKey(out, routingKey);
            FieldWriter.writeBits(out, isMandatory, isImmediate);
        }
    }

    /** Sent by the server to return an unroutable message to its publisher. The content frames follow. */
    record Return(int replyCode, String replyText, String exchange, String routingKey) implements BasicMethod {
        static Return read(MethodReader in) {
            return new Return(in.shortInt(), in.shortString(), in.shortString(), in.messageKey());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(replyCode);
            FieldWriter.writeShortString(out, replyText);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeMessageKey(out, routingKey);
        }
    }

    /** Sent by the server to deliver a message to a consumer. The content frames follow. */
    record Deliver(String consumerTag, long deliveryTag, boolean isRedelivered, String exchange, String routingKey)
            implements BasicMethod {
        static Deliver read(MethodReader in) {
            return new Deliver(in.shortString(), in.longLong(), in.bit(), in.shortString(), in.messageKey());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, consumerTag);
            out.writeLong(deliveryTag);
            FieldWriter.writeBits(out, isRedelivered);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeMessageKey(out, routingKey);
        }
    }

    /** Sent by the client to fetch one message from a queue. */
    record Get(String queue, boolean isNoAck) implements BasicMethod {
        static Get read(MethodReader in) {
            in.shortInt();
            return new Get(in.shortString(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeBits(out, isNoAck);
        }
    }

    /** The server's response to basic.get if a message is available. The content frames follow. */
    record GetOk(long deliveryTag, boolean isRedelivered, String exchange, String routingKey, int messageCount)
            implements BasicMethod {
        static GetOk read(MethodReader in) {
            return new GetOk(in.longLong(), in.bit(), in.shortString(), in.messageKey(), in.longInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(deliveryTag);
            FieldWriter.writeBits(out, isRedelivered);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeMessageKey(out, routingKey);
            out.writeInt(messageCount);
        }
    }

    /** The server's response to basic.get if the queue is empty. */
    record GetEmpty() implements BasicMethod {
        static GetEmpty read(MethodReader in) {
            in.shortString();
            return new GetEmpty();
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(0);
        }
    }

    /** Sent by the client to acknowledge deliveries, or by the server to confirm publishes. */
    record Ack(long deliveryTag, boolean isMultiple) implements BasicMethod {
        static Ack read(MethodReader in) {
            return new Ack(in.longLong(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(deliveryTag);
            FieldWriter.writeBits(out, isMultiple);
        }
    }

    /** Sent by the client to reject one delivery. */
    record Reject(long deliveryTag, boolean isRequeue) implements BasicMethod {
        static Reject read(MethodReader in) {
            return new Reject(in.longLong(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(deliveryTag);
            FieldWriter.writeBits(out, isRequeue);
        }
    }

    /** Sent by the client to requeue all unacknowledged deliveries. The server does not respond. */
    record RecoverAsync(boolean isRequeue) implements BasicMethod {
        static RecoverAsync read(MethodReader in) {
            return new RecoverAsync(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isRequeue);
        }
    }

    /** Sent by the client to requeue all unacknowledged deliveries. */
    record Recover(boolean isRequeue) implements BasicMethod {
        static Recover read(MethodReader in) {
            return new Recover(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isRequeue);
        }
    }

    /** The server's response to basic.recover. */
    record RecoverOk() implements BasicMethod {}

    /** Sent by the client to reject deliveries, or by the server to refuse publishes. */
    record Nack(long deliveryTag, boolean isMultiple, boolean isRequeue) implements BasicMethod {
        static Nack read(MethodReader in) {
            return new Nack(in.longLong(), in.bit(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(deliveryTag);
            FieldWriter.writeBits(out, isMultiple, isRequeue);
        }
    }
}
