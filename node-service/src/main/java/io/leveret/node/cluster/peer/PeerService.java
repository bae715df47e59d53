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
    void received(PeerLink link, PeerClass trafficClass, ByteBuffer payload);

    /** Takes a frame of {@link PeerOutbox#sendShared}. The body takes no credit. */
    default void receivedShared(PeerLink link, PeerClass trafficClass, ByteBuffer payload, byte[] body) {
        throw new IllegalArgumentException("unexpected shared body");
    }

    /** True when the service calls {@link PeerLink#release} itself, with the payload's size, for each frame. */
    default boolean releasesItself() {
        return false;
    }
}
