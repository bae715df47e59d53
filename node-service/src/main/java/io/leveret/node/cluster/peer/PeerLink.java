package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.SerialExecutor;
import org.jspecify.annotations.Nullable;

/**
 * A link with one process of a peer, for both directions. The frames of one class arrive in order, each once.
 *
 * <p>A link outlives its connections. When one breaks, the next goes on where it ended, and nothing is lost. The link
 * itself ends when the peer's process is another one, when the cluster has agreed that the node is gone, or when one
 * side closes it. Then all frames after a certain one are lost, and the next link knows nothing of this one.
 *
 * <p>Any thread.
 */
public interface PeerLink {
    NodeName peer();

    /** The boot of the peer's process. */
    long peerBoot();

    /** The number of this link, never used twice while this process runs. */
    long number();

    /** False when the link has ended. */
    boolean isOpen();

    /**
     * False while the link is interrupted: frames wait for the next connection. A peer that says nothing for half of
     * net_ticktime gets another connection; an idle one sends pings.
     */
    boolean isConnected();

    /** A number that changes whenever anything arrives from the peer. */
    long readCount();

    /**
     * Asks the peer's event loop for a sign of life, unless it was asked and has not responded. It needs no credit.
     *
     * @return a number that stays the same while this link's executor is stalled, and can neither ask nor hear
     */
    long probe();

    /** The usual round-trip time of a probe, or null while it is unknown. */
    @Nullable
    Long roundTripNanos();

    /** Bytes of all classes that were written and not yet acknowledged by the peer. A new frame queues behind them. */
    long unacknowledgedBytes();

    /** The executor of the link's sockets. Services are called on it. */
    SerialExecutor executor();

    /** The outbox of one event loop; the same object for all executors of the loop. */
    PeerOutbox outbox(SerialExecutor caller);

    /**
     * False while the link is interrupted, and while the frames given to its outboxes fill the window of this class. Then {@link
     * PeerListener#onWritable} is called. Frames that are sent meanwhile take memory, so a sender that can wait must wait.
     */
    boolean isWritable(TrafficClass trafficClass);

    /** Gives credit back to the peer for frames that a service with {@link PeerService#releasesCreditManually} has handled. */
    void release(TrafficClass trafficClass, int bytes);

    /** Ends the link. The peer hears of it. */
    void close(String reason);
}
