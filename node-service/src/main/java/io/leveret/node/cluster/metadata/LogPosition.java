package io.leveret.node.cluster.metadata;

import java.nio.ByteBuffer;

/** Names an entry of the metadata log that is committed. A log of the same generation with this entry has all before it. */
public record LogPosition(int generation, long term, long index) {
    /** Reads what {@link #encode} wrote. */
    public static LogPosition decode(ByteBuffer in) {
        return new LogPosition(in.getInt(), in.getLong(), in.getLong());
    }

    /** {@code generation i32, term i64, index i64}. */
    public ByteBuffer encode() {
        return ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                .putInt(generation)
                .putLong(term)
                .putLong(index)
                .flip();
    }
}
