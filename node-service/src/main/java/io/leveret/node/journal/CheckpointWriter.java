package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Writes a point-in-time snapshot of a stream's state. The journal calls it on its background thread while the stream's
 * owner keeps running, so it must not read state that the owner modifies.
 */
@FunctionalInterface
public interface CheckpointWriter {
    /** Writes the state in chunks, each fully consumed by the sink. Called again after a disk-full error. */
    void write(Consumer<ByteBuffer> sink);
}
