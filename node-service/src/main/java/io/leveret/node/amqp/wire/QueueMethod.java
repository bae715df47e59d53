package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods of the AMQP class {@code queue}. */
public sealed interface QueueMethod extends Method {
    int CLASS_ID = 50;

    /** Client: declares a queue. */
    record Declare(
            String queue,
            boolean isPassive,
            boolean isDurable,
            boolean isExclusive,
            boolean isAutoDelete,
            boolean isNoWait,
            Map<String, @Nullable Object> arguments)
            implements QueueMethod {
        static Declare read(MethodReader in) {
            in.shortInt();
            String queue = in.shortString();
            int bits = in.octet();
            Map<String, @Nullable Object> arguments = in.table();
            return new Declare(
                    queue,
                    (bits & 1) != 0,
                    (bits & 2) != 0,
                    (bits & 4) != 0,
                    (bits & 8) != 0,
                    (bits & 16) != 0,
                    arguments);
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeBits(out, isPassive, isDurable, isExclusive, isAutoDelete, isNoWait);
            FieldWriter.writeTable(out, arguments);
        }
    }

    /** Server: the queue exists. */
    record DeclareOk(String queue, int messageCount, int consumerCount) implements QueueMethod {
        static DeclareOk read(MethodReader in) {
            String queue = in.shortString();
            int messageCount = in.longInt();
            int consumerCount = in.longInt();
            return new DeclareOk(queue, messageCount, consumerCount);
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, queue);
            out.writeInt(messageCount);
            out.writeInt(consumerCount);
        }
    }

    /** Client: binds a queue to an exchange. */
    record Bind(
            String queue, String exchange, String routingKey, boolean isNoWait, Map<String, @Nullable Object> arguments)
            implements QueueMethod {
        static Bind read(MethodReader in) {
            in.shortInt();
            String queue = in.shortString();
            String exchange = in.shortString();
            String routingKey = in.shortString();
            int bits = in.octet();
            Map<String, @Nullable Object> arguments = in.table();
            return new Bind(queue, exchange, routingKey, (bits & 1) != 0, arguments);
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeShortString(out, routingKey);
            FieldWriter.writeBits(out, isNoWait);
            FieldWriter.writeTable(out, arguments);
        }
    }

    /** Server: the queue is bound. */
    record BindOk() implements QueueMethod {}

    /** Client: removes the ready messages of a queue. */
    record Purge(String queue, boolean isNoWait) implements QueueMethod {
        static Purge read(MethodReader in) {
            in.shortInt();
            String queue = in.shortString();
            int bits = in.octet();
            return new Purge(queue, (bits & 1) != 0);
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeBits(out, isNoWait);
        }
    }

    /** Server: reports the number of purged messages. */
    record PurgeOk(int messageCount) implements QueueMethod {
        static PurgeOk read(MethodReader in) {
            int messageCount = in.longInt();
            return new PurgeOk(messageCount);
        }

        @Override
        public void write(ByteBuf out) {
            out.writeInt(messageCount);
        }
    }

    /** Client: deletes a queue. */
    record Delete(String queue, boolean isIfUnused, boolean isIfEmpty, boolean isNoWait) implements QueueMethod {
        static Delete read(MethodReader in) {
            in.shortInt();
            String queue = in.shortString();
            int bits = in.octet();
            return new Delete(queue, (bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0);
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeBits(out, isIfUnused, isIfEmpty, isNoWait);
        }
    }

    /** Server: reports the number of messages that were deleted with the queue. */
    record DeleteOk(int messageCount) implements QueueMethod {
        static DeleteOk read(MethodReader in) {
            int messageCount = in.longInt();
            return new DeleteOk(messageCount);
        }

        @Override
        public void write(ByteBuf out) {
            out.writeInt(messageCount);
        }
    }

    /** Client: removes a binding. */
    record Unbind(String queue, String exchange, String routingKey, Map<String, @Nullable Object> arguments)
            implements QueueMethod {
        static Unbind read(MethodReader in) {
            in.shortInt();
            String queue = in.shortString();
            String exchange = in.shortString();
            String routingKey = in.shortString();
            Map<String, @Nullable Object> arguments = in.table();
            return new Unbind(queue, exchange, routingKey, arguments);
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeShortString(out, routingKey);
            FieldWriter.writeTable(out, arguments);
        }
    }

    /** Server: the binding is removed. */
    record UnbindOk() implements QueueMethod {}
}
