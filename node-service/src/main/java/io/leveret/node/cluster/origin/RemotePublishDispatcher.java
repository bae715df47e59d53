package io.leveret.node.cluster.origin;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Dispatches publishes from other nodes to local queue leaders, and limits the memory of those that a queue cannot
 * accept yet. Normally the publishers' limits on unconfirmed messages suffice, and the link's flow-control credit is
 * returned immediately so that other queues can proceed. A resend or an older release, however, sends a separate copy
 * of the body for each queue, so credit is withheld while too many bytes are waiting.
 *
 * <p>Thread-safe. Holds at most {@link #MAX_WAITING_BYTES}, plus one flow-control window per link.
 */
final class RemotePublishDispatcher {
    static final long MAX_WAITING_BYTES = HeapBudget.REMOTE_PUBLISHES.bytes();

    /** Heap overhead of a decoded message, in addition to its payload. */
    private static final int OVERHEAD_BYTES = 256;

    private final AtomicLong waitingBytes = new AtomicLong();

    /** Hands a message to its leader. Called on the link's executor. */
    void dispatch(PeerLink link, int creditBytes, LocalReplica replica, OriginMessage.ToLeader message) {
        SerialExecutor executor = replica.executor();
        link.executor().runOn(executor, () -> {
            // The executor catches exceptions from the queue, so the flow-control credit is always returned.
            executor.run(() -> replica.onOriginMessage(message));
            releaseCredit(link, creditBytes, replica);
        });
    }

    private void releaseCredit(PeerLink link, int creditBytes, LocalReplica replica) {
        if (!replica.hasWaitingPublishes()) {
            link.release(TrafficClass.CLIENT, creditBytes);
            return;
        }
        long bytes = (long) creditBytes + OVERHEAD_BYTES;
        int withheld = waitingBytes.addAndGet(bytes) > MAX_WAITING_BYTES ? creditBytes : 0;
        link.release(TrafficClass.CLIENT, creditBytes - withheld);
        replica.runAfterPublishes(() -> {
            waitingBytes.addAndGet(-bytes);
            link.release(TrafficClass.CLIENT, withheld);
        });
    }
}
