package io.leveret.node.cluster.peer;

import java.nio.ByteBuffer;

/**
 * Sends one executor's frames to one peer. Frames are buffered, and written to the socket at the end of the executor's
 * batch. Must be called on that executor. Frames for a closed link are silently dropped;
 * {@link PeerListener#onLinkDown} reports the closure.
 */
public interface PeerOutbox {
    /**
     * Sends one frame. The buffers are copied before this returns, and their positions are unchanged.
     *
     * @throws IllegalArgumentException if the payload exceeds {@link PeerTransport#MAX_PAYLOAD_BYTES}
     */
    void send(TrafficClass trafficClass, PeerServiceId service, ByteBuffer... buffers);

    /**
     * Sends a frame that ends with a body shared with other frames. The body is not copied until it is written, and
     * crosses the link only once for frames sent at about the same time. Requires the shared_bodies feature flag.
     */
    void sendShared(TrafficClass trafficClass, PeerServiceId service, byte[] body, ByteBuffer... buffers);

    /**
     * Returns a view whose frames belong to a stream. They may overtake a large frame or a backlog of other
     * streams. Other frames belong to their service's {@link PeerServiceId#defaultStream}.
     *
     * @param stream a queue's incarnation, or a service's default stream
     */
    default PeerOutbox forStream(long stream) {
        return this;
    }
}
