package io.leveret.node.cluster.peer;

import java.nio.ByteBuffer;

/** Takes the frames of one service. Called on the link's executor. */
@FunctionalInterface
public interface PeerService {
    /**
     * Takes a frame.
     *
     * @param payload a heap buffer that the service may keep; it is a part of a larger array with all frames of one
     *     read
     * @throws java.nio.BufferUnderflowException when the payload has the wrong format; the link is closed
     * @throws IllegalArgumentException likewise
     */
    void onFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer payload);

    /**
     * Handles a frame of {@link PeerOutbox#sendShared}.
     *
     * @param creditBytes the credit to release for it, which includes the body unless the link had that cached
     */
    default void onSharedFrame(
            PeerLink link, TrafficClass trafficClass, ByteBuffer payload, byte[] body, int creditBytes) {
        throw new IllegalArgumentException("unexpected shared body");
    }

    /** True when the service calls {@link PeerLink#release} itself, with the payload's size, for each frame. */
    default boolean releasesCreditManually() {
        return false;
    }
}
