package io.leveret.node.cluster.metadata;

import java.nio.ByteBuffer;

/** Identifies a committed metadata log entry. Within a cluster generation, it also determines all earlier entries. */
public record LogPosition(int generation, long term, long index) {
    public static LogPosition decode(ByteBuffer in) {
        return new LogPosition(in.getInt(), in.getLong(), in.getLong());
    }

    /** Encodes this position as {@code generation i32, term i64, index i64}. */
    public ByteBuffer encode() {
        return ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                .putInt(generation)
                .putLong(term)
                .putLong(index)
                .flip();
    }
}
