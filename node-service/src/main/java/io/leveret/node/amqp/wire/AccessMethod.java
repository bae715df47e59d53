package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** The methods of the AMQP class {@code access}. They were removed in 0-9-1, but 0-8 clients still use them. */
public sealed interface AccessMethod extends Method {
    int CLASS_ID = 30;

    /** Sent by the client to request an access ticket. */
    record Request(String realm) implements AccessMethod {
        static Request read(MethodReader in) {
            String realm = in.shortString();
            in.octet(); // the requested permissions, which are ignored
            return new Request(realm);
        }

        @Override
        public void write(ByteBuf out) {
            FieldWriter.writeShortString(out, realm);
            out.writeByte(0);
        }
    }

    /** The server's response to access.request. The ticket is a dummy that is never checked. */
    record RequestOk(int ticket) implements AccessMethod {
        @Override
        public void write(ByteBuf out) {
            out.writeShort(ticket);
        }
    }
}
