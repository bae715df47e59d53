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
     * Handles a frame sent with {@link PeerOutbox#sendShared}. {@code credit} is the number of flow-control bytes to
     * release for the frame. It includes the body unless that was already cached.
     */
    default void onSharedFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer payload, byte[] body, int credit) {
        throw new IllegalArgumentException("unexpected shared body");
    }

    /** Whether the service returns flow-control credit itself, by calling {@link PeerLink#release} for each frame. */
    default boolean releasesCreditManually() {
        return false;
    }
}
