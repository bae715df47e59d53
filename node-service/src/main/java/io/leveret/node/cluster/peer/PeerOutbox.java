package io.leveret.node.cluster.peer;

import java.nio.ByteBuffer;

/**
 * Sends the frames of one executor to one peer. They are collected and passed to the socket at the end of the
 * executor's batch. Called on that executor only. Frames for a closed link are dropped without an error;
 * {@link PeerListener#onLinkDown} reports the end of the link.
 */
public interface PeerOutbox {
    /**
     * Sends one frame. The parts are copied before this returns; their positions do not change.
     *
     * @throws IllegalArgumentException when the parts exceed {@link PeerTransport#MAX_PAYLOAD_BYTES}
     */
    void send(TrafficClass trafficClass, PeerServiceId service, ByteBuffer... buffers);

    /**
     * Sends a frame that ends with a body which other frames have too. The body is not copied before its turn, and crosses
     * the link once for frames that are sent at about the same time. Needs the feature flag shared_bodies.
     */
    void sendShared(TrafficClass trafficClass, PeerServiceId service, byte[] body, ByteBuffer... buffers);
}
