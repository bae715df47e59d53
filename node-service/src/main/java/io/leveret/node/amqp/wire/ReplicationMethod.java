package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The only method of a private class. It carries the requests of a replication link and their answers, each in parts that
 * fit into a frame. A publish would not do: alarms block it.
 */
public record ReplicationMethod(boolean isLast, byte[] bytes) implements Method {
    static final int CLASS_ID = 0xF000;

    /** A part fits into the smallest frame. */
    private static final int MAX_FRAGMENT_BYTES = 4000;

    /** The parts of a request or an answer. */
    public static List<ReplicationMethod> split(byte[] payload) {
        List<ReplicationMethod> fragments = new ArrayList<>();
        for (int offset = 0; offset == 0 || offset < payload.length; offset += MAX_FRAGMENT_BYTES) {
            int end = Math.min(payload.length, offset + MAX_FRAGMENT_BYTES);
            fragments.add(new ReplicationMethod(end == payload.length, Arrays.copyOfRange(payload, offset, end)));
        }
        return fragments;
    }

    static ReplicationMethod read(MethodReader in) {
        return new ReplicationMethod((in.octet() & 1) != 0, in.longString());
    }

    @Override
    public void write(ByteBuf out) {
        FieldWriter.writeBits(out, isLast);
        FieldWriter.writeLongString(out, bytes);
    }
}
