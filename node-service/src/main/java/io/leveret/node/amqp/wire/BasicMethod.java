package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods of the AMQP class {@code basic}: publishing, delivering and settling messages. */
public sealed interface BasicMethod extends Method {
    int CLASS_ID = 60;

    /** Client: sets the prefetch, the maximum number of unsettled deliveries. */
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

    /** Server: the prefetch is set. */
    record QosOk() implements BasicMethod {}

    /** Client: starts a consumer on a queue. */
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

    /** Server: the consumer is started. */
    record ConsumeOk(String consumerTag) implements BasicMethod {
        static ConsumeOk read(MethodReader in) {
            return new ConsumeOk(in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, consumerTag);
        }
    }

    /** Client or server: cancels a consumer. */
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

    /** Client or server: confirms a cancel. */
    record CancelOk(String consumerTag) implements BasicMethod {
        static CancelOk read(MethodReader in) {
            return new CancelOk(in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, consumerTag);
        }
    }

    /** Client: publishes a message; its content follows. */
    record Publish(String exchange, String routingKey, boolean isMandatory, boolean isImmediate)
            implements BasicMethod {
        public static final int ID = MethodRegistry.id(Publish.class);

        static Publish read(MethodReader in) {
            in.shortInt();
            return new Publish(in.cachedShortString(), in.cachedShortString(), in.bit(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeShortString(out, routingKey);
            FieldWriter.writeBits(out, isMandatory, isImmediate);
        }
    }

    /** Server: returns a message that it could not route; its content follows. */
    record Return(int replyCode, String replyText, String exchange, String routingKey) implements BasicMethod {
        static Return read(MethodReader in) {
            return new Return(in.shortInt(), in.shortString(), in.shortString(), in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(replyCode);
            FieldWriter.writeShortString(out, replyText);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeShortString(out, routingKey);
        }
    }

    /** Server: delivers a message to a consumer; its content follows. */
    record Deliver(String consumerTag, long deliveryTag, boolean isRedelivered, String exchange, String routingKey)
            implements BasicMethod {
        static Deliver read(MethodReader in) {
            return new Deliver(in.shortString(), in.longLong(), in.bit(), in.shortString(), in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, consumerTag);
            out.writeLong(deliveryTag);
            FieldWriter.writeBits(out, isRedelivered);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeShortString(out, routingKey);
        }
    }

    /** Client: fetches one message from a queue. */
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

    /** Server: delivers the fetched message; its content follows. */
    record GetOk(long deliveryTag, boolean isRedelivered, String exchange, String routingKey, int messageCount)
            implements BasicMethod {
        static GetOk read(MethodReader in) {
            return new GetOk(in.longLong(), in.bit(), in.shortString(), in.shortString(), in.longInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(deliveryTag);
            FieldWriter.writeBits(out, isRedelivered);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeShortString(out, routingKey);
            out.writeInt(messageCount);
        }
    }

    /** Server: the queue is empty. */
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

    /** Client: acknowledges deliveries. Server: confirms publishes. */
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

    /** Client: rejects one delivery. */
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

    /** Client: requeues all unsettled deliveries; the server does not reply. */
    record RecoverAsync(boolean isRequeue) implements BasicMethod {
        static RecoverAsync read(MethodReader in) {
            return new RecoverAsync(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isRequeue);
        }
    }

    /** Client: requeues all unsettled deliveries. */
    record Recover(boolean isRequeue) implements BasicMethod {
        static Recover read(MethodReader in) {
            return new Recover(in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeBits(out, isRequeue);
        }
    }

    /** Server: the unsettled deliveries are requeued. */
    record RecoverOk() implements BasicMethod {}

    /** Client: rejects deliveries. Server: refuses publishes. */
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
