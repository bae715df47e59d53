package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Writes a point-in-time snapshot of a stream's state. The journal calls it on its background thread while the stream's
 * owner keeps running, so it must not read state that the owner modifies.
 */
@FunctionalInterface
public interface CheckpointWriter {
    /** Passes the state to the sink in chunks, which it consumes fully. May be called again if the disk was full. */
    void write(Consumer<ByteBuffer> sink);
}
