package io.leveret.node.cluster.origin;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Dispatches messages from remote origins to local leaders, and bounds those that are waiting for admission. Normally
 * the origins' windows provide that bound, and link credit is returned immediately so that other queues can proceed. A
 * resend or an older release, however, sends a separate copy of the body for each queue, so credit is withheld beyond
 * {@link #MAX_WAITING_BYTES}.
 *
 * <p>Thread-safe. Bound: {@link #MAX_WAITING_BYTES}, plus the client window of each link.
 */
final class RemotePublishDispatcher {
    static final long MAX_WAITING_BYTES = HeapBudget.REMOTE_PUBLISHES.bytes();

    /** Heap overhead of a decoded message, in addition to its payload. */
    private static final int OVERHEAD_BYTES = 256;

    private final AtomicLong waitingBytes = new AtomicLong();

    /** Hands a message to its leader. Called on the link's executor. */
    void dispatch(PeerLink link, int creditBytes, LocalReplica replica, OriginMessage.ToLeader message) {
        SerialExecutor executor = replica.executor();
        Runnable task = () -> {
            // The executor catches the queue's exceptions, so the credit is always returned.
            executor.run(() -> replica.onOriginMessage(message));
            releaseCredit(link, creditBytes, replica);
        };
        if (link.executor() == executor.loop()) {
            task.run();
        } else {
            link.executor().handOver(executor, task);
        }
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
