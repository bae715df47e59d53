package io.leveret.node.journal;

import java.nio.ByteBuffer;

/** Reads the bytes that a {@link CheckpointWriter} wrote, in chunks whose boundaries may differ from the writer's. */
public interface CheckpointReader {
    /** Returns the number of unread bytes. */
    long remaining();

    /** Returns the next non-empty chunk, which is valid until the next call. Call only while bytes remain. */
    ByteBuffer next();
}
