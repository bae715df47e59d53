package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods of the AMQP class {@code connection}: handshake, close and alarms. */
public sealed interface ConnectionMethod extends Method {
    int CLASS_ID = 10;

    /** Sent by the server to announce its properties and SASL mechanisms. */
    record Start(
            int versionMajor,
            int versionMinor,
            Map<String, @Nullable Object> serverProperties,
            byte[] mechanisms,
            byte[] locales)
            implements ConnectionMethod {
        static Start read(MethodReader in) {
            return new Start(in.octet(), in.octet(), in.table(), in.longString(), in.longString());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(versionMajor);
            out.writeByte(versionMinor);
            FieldWriter.writeTable(out, serverProperties);
            FieldWriter.writeLongString(out, mechanisms);
            FieldWriter.writeLongString(out, locales);
        }
    }

    /** The client's response to connection.start, with its properties, SASL mechanism and credentials. */
    record StartOk(Map<String, @Nullable Object> clientProperties, String mechanism, byte[] response, String locale)
            implements ConnectionMethod {
        static StartOk read(MethodReader in) {
            return new StartOk(in.table(), in.shortString(), in.longString(), in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeTable(out, clientProperties);
            FieldWriter.writeShortString(out, mechanism);
            FieldWriter.writeLongString(out, response);
            FieldWriter.writeShortString(out, locale);
        }
    }

    /** A SASL challenge from the server. */
    record Secure(byte[] challenge) implements ConnectionMethod {
        static Secure read(MethodReader in) {
            return new Secure(in.longString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeLongString(out, challenge);
        }
    }

    /** The client's response to a SASL challenge. */
    record SecureOk(byte[] response) implements ConnectionMethod {
        static SecureOk read(MethodReader in) {
            return new SecureOk(in.longString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeLongString(out, response);
        }
    }

    /** Sent by the server to propose the connection limits. */
    record Tune(int channelMax, int frameMax, int heartbeat) implements ConnectionMethod {
        static Tune read(MethodReader in) {
            return new Tune(in.shortInt(), in.longInt(), in.shortInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(channelMax);
            out.writeInt(frameMax);
            out.writeShort(heartbeat);
        }
    }

    /** The client's response to connection.tune, with the limits that it has chosen. */
    record TuneOk(int channelMax, int frameMax, int heartbeat) implements ConnectionMethod {
        static TuneOk read(MethodReader in) {
            return new TuneOk(in.shortInt(), in.longInt(), in.shortInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeShort(channelMax);
            out.writeInt(frameMax);
            out.writeShort(heartbeat);
        }
    }

    /** Sent by the client to open the connection to a vhost. */
    record Open(String virtualHost) implements ConnectionMethod {
        static Open read(MethodReader in) {
            String virtualHost = in.shortString();
            in.shortString();
            in.octet();
            return new Open(virtualHost);
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, virtualHost);
            out.writeByte(0);
            FieldWriter.writeBits(out, false);
        }
    }

    /** The server's response to connection.open. */
    record OpenOk() implements ConnectionMethod {
        static OpenOk read(MethodReader in) {
            in.shortString();
            return new OpenOk();
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(0);
        }
    }

    /** Sent by the client or the server to close the connection. */
    record Close(int replyCode, String replyText, int failedClassId, int failedMethodId) implements ConnectionMethod {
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

    /** The response to connection.close. */
    record CloseOk() implements ConnectionMethod {}

    /** Sent by the server when a resource alarm blocks the connection. */
    record Blocked(String reason) implements ConnectionMethod {
        static Blocked read(MethodReader in) {
            return new Blocked(in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, reason);
        }
    }

    /** Sent by the server when the resource alarm has cleared. */
    record Unblocked() implements ConnectionMethod {}

    /** Sent by the client to renew its credentials. */
    record UpdateSecret(byte[] newSecret, String reason) implements ConnectionMethod {
        static UpdateSecret read(MethodReader in) {
            return new UpdateSecret(in.longString(), in.shortString());
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeLongString(out, newSecret);
            FieldWriter.writeShortString(out, reason);
        }
    }

    /** The server's response to connection.update-secret. */
    record UpdateSecretOk() implements ConnectionMethod {}
}
