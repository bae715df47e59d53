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
    private static final int BYTES_MAX = 4000;

    /** The parts of a request or an answer. */
    public static List<ReplicationMethod> partsOf(byte[] whole) {
        List<ReplicationMethod> parts = new ArrayList<>();
        for (int at = 0; at == 0 || at < whole.length; at += BYTES_MAX) {
            int end = Math.min(whole.length, at + BYTES_MAX);
            parts.add(new ReplicationMethod(end == whole.length, Arrays.copyOfRange(whole, at, end)));
        }
        return parts;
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
