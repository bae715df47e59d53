package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** The methods of class access. AMQP 0-9-1 dropped them, but clients written for 0-8 still request a ticket. */
public sealed interface AccessMethod extends Method {
    int CLASS_ID = 30;

    /** Client: requests a ticket. */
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

    /** Server: a ticket, which grants nothing and is never checked. */
    record RequestOk(int ticket) implements AccessMethod {
        @Override
        public void write(ByteBuf out) {
            out.writeShort(ticket);
        }
    }
}
