package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.LeaderSettings;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.flow.SyncScheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages that a mirror lacks, with a permit of the {@link SyncScheduler}. A read that waits keeps only its
 * size, and the core chooses the messages again: thousands of waiting queues cannot each hold a batch of entries. Owned
 * by the queue's executor.
 */
final class BackfillReader {
    private final ReplicaComponents replica;

    /** By node. They are cancelled with the leadership, so that a deleted queue leaves memory during an alarm. */
    private final Map<Integer, SyncScheduler.Permit> waiting = new HashMap<>();

    /** Set while the core chooses the messages for a granted read. */
    private SyncScheduler.@Nullable Permit granted;

    private boolean isClosed;

    BackfillReader(ReplicaComponents replica) {
        this.replica = replica;
    }

    void read(LeaderCore core, MirrorSession session, List<LiveMessage> wanted) {
        long bytes = bytes(wanted);
        SyncScheduler.Permit permit = granted;
        PeerLink link = replica.links().link(session.node());
        if (link == null || !link.isOpen()) {
            return; // the session ends with its link
        }
        if (permit != null && bytes <= permit.bytes()) {
            read(replica, wanted, permit, copies -> {
                if (!isClosed) {
                    core.bodiesRead(session, copies);
                }
            });
            granted = null;
        } else {
            // Consumers change the choice meanwhile. The margin keeps the permit valid.
            long reserved = Math.max(bytes, Math.min(2 * bytes, LeaderSettings.DEFAULT.syncBatchBytes()));
            SyncScheduler sync = replica.context().sync;
            SyncScheduler.Permit replaced = waiting.put(
                    session.node(),
                    sync.submit(
                            new SyncScheduler.Request(link, session.missingCount(), reserved),
                            later -> replica.executor().execute(() -> resume(core, session, later))));
            if (replaced != null) {
                sync.cancel(replaced);
            }
        }
    }

    private void resume(LeaderCore core, MirrorSession session, SyncScheduler.Permit permit) {
        waiting.remove(session.node(), permit);
        granted = permit;
        try {
            if (!isClosed) {
                core.resumeBackfill(session);
                replica.batchEnd().plan();
            }
        } finally {
            if (granted != null) {
                granted = null;
                permit.release();
            }
        }
    }

    static long bytes(List<LiveMessage> messages) {
        return messages.stream().mapToLong(LiveMessage::bytes).sum();
    }

    /** Reads messages for another replica, and releases the permit when {@code send} has passed them to the link. */
    static void read(
            ReplicaComponents replica,
            List<LiveMessage> wanted,
            SyncScheduler.Permit permit,
            Consumer<List<MessageCopy>> send) {
        replica.disk().readCopies(wanted, copies -> {
            replica.executor().call(() -> {
                send.accept(copies);
                replica.batchEnd().plan();
            });
            permit.release();
        });
    }

    void close() {
        isClosed = true;
        waiting.values().forEach(replica.context().sync::cancel);
    }
}
