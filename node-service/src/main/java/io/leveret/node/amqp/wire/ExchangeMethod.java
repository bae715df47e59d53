package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods of the AMQP class {@code exchange}. */
public sealed interface ExchangeMethod extends Method {
    int CLASS_ID = 40;

    /** Sent by the client to declare an exchange. */
    record Declare(
            String exchange,
            String type,
            boolean isPassive,
            boolean isDurable,
            boolean isAutoDelete,
            boolean isInternal,
            boolean isNoWait,
            Map<String, @Nullable Object> arguments)
            implements ExchangeMethod {
        static Declare read(MethodReader in) {
            in.shortInt();
            return new Declare(
                    in.shortString(), in.shortString(), in.bit(), in.bit(), in.bit(), in.bit(), in.bit(), in.table());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeShortString(out, type);
            FieldWriter.writeBits(out, isPassive, isDurable, isAutoDelete, isInternal, isNoWait);
            FieldWriter.writeTable(out, arguments);
        }
    }

    /** The server's response to exchange.declare. */
    record DeclareOk() implements ExchangeMethod {}

    /** Sent by the client to delete an exchange. */
    record Delete(String exchange, boolean isIfUnused, boolean isNoWait) implements ExchangeMethod {
        static Delete read(MethodReader in) {
            in.shortInt();
            return new Delete(in.shortString(), in.bit(), in.bit());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, exchange);
            FieldWriter.writeBits(out, isIfUnused, isNoWait);
        }
    }

    /** The server's response to exchange.delete. */
    record DeleteOk() implements ExchangeMethod {}

    /** Sent by the client to bind one exchange to another. */
    record Bind(
            String destination,
            String source,
            String routingKey,
            boolean isNoWait,
            Map<String, @Nullable Object> arguments)
            implements ExchangeMethod {
        static Bind read(MethodReader in) {
            in.shortInt();
            return new Bind(in.shortString(), in.shortString(), in.shortString(), in.bit(), in.table());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, destination);
            FieldWriter.writeShortString(out, source);
            FieldWriter.writeShortString(out, routingKey);
            FieldWriter.writeBits(out, isNoWait);
            FieldWriter.writeTable(out, arguments);
        }
    }

    /** The server's response to exchange.bind. */
    record BindOk() implements ExchangeMethod {}

    /** Sent by the client to remove a binding between exchanges. */
    record Unbind(
            String destination,
            String source,
            String routingKey,
            boolean isNoWait,
            Map<String, @Nullable Object> arguments)
            implements ExchangeMethod {
        static Unbind read(MethodReader in) {
            in.shortInt();
            return new Unbind(in.shortString(), in.shortString(), in.shortString(), in.bit(), in.table());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(0);
            FieldWriter.writeShortString(out, destination);
            FieldWriter.writeShortString(out, source);
            FieldWriter.writeShortString(out, routingKey);
            FieldWriter.writeBits(out, isNoWait);
            FieldWriter.writeTable(out, arguments);
        }
    }

    /** The server's response to exchange.unbind. */
    record UnbindOk() implements ExchangeMethod {}
}
