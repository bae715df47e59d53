package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.SerialExecutor;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional link to one process of a peer. Frames arrive exactly once, and in order within their traffic class
 * and {@linkplain PeerOutbox#forStream stream}.
 *
 * <p>A link outlives its connections: when one breaks, the next resumes where it left off, and nothing is lost. The
 * link itself closes when the peer restarts, when the cluster records the node as down, or when either side closes it.
 * Each stream then loses all frames after some point, and the next link shares no state with this one.
 *
 * <p>Thread-safe.
 */
public interface PeerLink {
    NodeName peer();

    long peerBoot();

    /** Returns this link's number, which is never reused within this process. */
    long number();

    /** Returns false once the link has closed. */
    boolean isOpen();

    /**
     * Returns false while the link is interrupted, and frames are waiting for the next connection. A connection is
     * replaced if the peer is silent for half of net_ticktime. Idle peers send pings.
     */
    boolean isConnected();

    /** Returns a counter that changes whenever any data arrives from the peer. */
    long readCount();

    /**
     * Sends a liveness probe to the peer, bypassing flow control, unless one is outstanding. Returns a counter of
     * processed calls, which stops advancing while this link's own executor is stalled.
     */
    long probe();

    /** Returns the typical round-trip time of a probe, or null if it is not known yet. */
    @Nullable
    Long roundTripNanos();

    /** Returns the bytes that have credit but are not yet acknowledged. A new frame may have to wait behind them. */
    long unacknowledgedBytes();

    /** Returns the executor that owns the link's sockets, and on which each {@link PeerService} is called. */
    SerialExecutor executor();

    /** Returns the outbox for the caller's event loop. All executors of a loop share one outbox. */
    PeerOutbox outbox(SerialExecutor caller);

    /**
     * Returns false while the link is interrupted, or while the traffic class's flow-control window is full.
     * {@link PeerListener#onWritable} is called when that changes. Frames sent in the meantime are buffered in memory,
     * so senders must wait if they can.
     */
    boolean isWritable(TrafficClass trafficClass);

    /**
     * Returns whether a {@link TrafficClass#CLIENT} frame may be sent even if that class is not writable. The sender
     * must then call {@link #useReserve}.
     */
    boolean hasReserve(Reserve reserve);

    void useReserve(Reserve reserve, long bytes);

    /** Returns flow-control credit to the peer for handled frames. See {@link PeerService#releasesCreditManually}. */
    void release(TrafficClass trafficClass, int bytes);

    /** Closes the link and notifies the peer. */
    void close(String reason);
}
