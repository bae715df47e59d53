package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The only method of a Leveret-specific AMQP class. It carries the requests and responses of cross-cluster replication,
 * in fragments that fit into a frame. Publishes cannot be used for this, because alarms block them.
 */
public record ReplicationMethod(boolean isLast, byte[] bytes) implements Method {
    static final int CLASS_ID = 0xF000;

    /** Maximum fragment size, chosen to fit into the smallest allowed frame. */
    private static final int MAX_FRAGMENT_BYTES = 4000;

    /** Splits a request or response into fragments. */
    public static List<ReplicationMethod> split(byte[] payload) {
        List<ReplicationMethod> fragments = new ArrayList<>();
        for (int offset = 0; offset == 0 || offset < payload.length; offset += MAX_FRAGMENT_BYTES) {
            int end = Math.min(payload.length, offset + MAX_FRAGMENT_BYTES);
            fragments.add(new ReplicationMethod(end == payload.length, Arrays.copyOfRange(payload, offset, end)));
        }
        return fragments;
    }

    static ReplicationMethod read(MethodReader in) {
        return new ReplicationMethod(in.bit(), in.longString());
    }

    @Override
    public void write(ByteBuf out) {
        FieldWriter.writeBits(out, isLast);
        FieldWriter.writeLongString(out, bytes);
    }
}
