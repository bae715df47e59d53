package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods of the AMQP class {@code queue}. */
public sealed interface QueueMethod extends Method {
    int CLASS_ID = 50;

    /** Sent by the client to declare a queue. */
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
            return new Declare(in.shortString(), in.bit(), in.bit(), in.bit(), in.bit(), in.bit(), in.table());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeBits(out, isPassive, isDurable, isExclusive, isAutoDelete, isNoWait);
            FieldWriter.writeTable(out, arguments);
        }
    }

    /** The server's response to queue.declare, with the queue's name and its message and consumer counts. */
    record DeclareOk(String queue, int messageCount, int consumerCount) implements QueueMethod {
        static DeclareOk read(MethodReader in) {
            return new DeclareOk(in.shortString(), in.longInt(), in.longInt());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, queue);
            out.writeInt(messageCount);
            out.writeInt(consumerCount);
        }
    }

    /** Sent by the client to bind a queue to an exchange. */
    record Bind(
            String queue, String exchange, String routingKey, boolean isNoWait, Map<String, @Nullable Object> arguments)
            implements QueueMethod {
        static Bind read(MethodReader in) {
            in.shortInt();
            return new Bind(in.shortString(), in.shortString(), in.shortString(), in.bit(), in.table());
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

    /** The server's response to queue.bind. */
    record BindOk() implements QueueMethod {}

    /** Sent by the client to remove all ready messages from a queue. */
    record Purge(String queue, boolean isNoWait) implements QueueMethod {
        static Purge read(MethodReader in) {
            in.shortInt();
            return new Purge(in.shortString(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeBits(out, isNoWait);
        }
    }

    /** The server's response to queue.purge, with the number of purged messages. */
    record PurgeOk(int messageCount) implements QueueMethod {
        static PurgeOk read(MethodReader in) {
            return new PurgeOk(in.longInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeInt(messageCount);
        }
    }

    /** Sent by the client to delete a queue. */
    record Delete(String queue, boolean isIfUnused, boolean isIfEmpty, boolean isNoWait) implements QueueMethod {
        static Delete read(MethodReader in) {
            in.shortInt();
            return new Delete(in.shortString(), in.bit(), in.bit(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, queue);
            FieldWriter.writeBits(out, isIfUnused, isIfEmpty, isNoWait);
        }
    }

    /** The server's response to queue.delete, with the number of messages that were deleted with the queue. */
    record DeleteOk(int messageCount) implements QueueMethod {
        static DeleteOk read(MethodReader in) {
            return new DeleteOk(in.longInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeInt(messageCount);
        }
    }

    /** Sent by the client to remove a binding. */
    record Unbind(String queue, String exchange, String routingKey, Map<String, @Nullable Object> arguments)
            implements QueueMethod {
        static Unbind read(MethodReader in) {
            in.shortInt();
            return new Unbind(in.shortString(), in.shortString(), in.shortString(), in.table());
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

    /** The server's response to queue.unbind. */
    record UnbindOk() implements QueueMethod {}
}
