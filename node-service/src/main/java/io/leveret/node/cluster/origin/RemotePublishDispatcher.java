package io.leveret.node.cluster.origin;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes the messages of origins on other nodes to their leaders, and bounds those that wait for admission. Normally the
 * origins' windows do that, and link credit returns immediately so that other queues continue. But a resend or an older
 * release brings a copy of the body for each queue, so beyond {@link #MAX_WAITING_BYTES} the credit is withheld.
 *
 * <p>Thread-safe. Bound: {@link #MAX_WAITING_BYTES}, and the client window of each link.
 */
final class RemotePublishDispatcher {
    static final long MAX_WAITING_BYTES = HeapBudget.REMOTE_PUBLISHES.bytes();

    /** The memory of a decoded message, besides its bytes. */
    private static final int OVERHEAD_BYTES = 256;

    private final AtomicLong waitingBytes = new AtomicLong();

    /** Called on the link's executor. */
    void dispatch(PeerLink link, int creditBytes, LocalReplica replica, OriginMessage.ToLeader message) {
        SerialExecutor executor = replica.executor();
        Runnable task = () -> {
            // An error of the queue is contained here, so the credit still returns.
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
