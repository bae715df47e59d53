package io.leveret.node.cluster.peer;

import java.nio.ByteBuffer;

/** Receives the frames of one service. Called on the link's executor. */
@FunctionalInterface
public interface PeerService {
    /**
     * Handles a frame.
     *
     * @param payload a heap buffer that the service may retain; a slice of an array that holds all frames of one read
     * @throws java.nio.BufferUnderflowException if the payload is truncated, which closes the link
     * @throws IllegalArgumentException if the payload is invalid, which closes the link
     */
    void onFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer payload);

    /**
     * Handles a frame sent with {@link PeerOutbox#sendShared}. {@code credit} is the number of bytes to release for it,
     * which includes the body unless the link had it cached.
     */
    default void onSharedFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer payload, byte[] body, int credit) {
        throw new IllegalArgumentException("unexpected shared body");
    }

    /** Whether the service itself calls {@link PeerLink#release} with each frame's payload size. */
    default boolean releasesCreditManually() {
        return false;
    }
}
