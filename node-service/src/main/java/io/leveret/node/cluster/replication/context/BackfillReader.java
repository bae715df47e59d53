package io.leveret.node.cluster.replication.context;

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
 * Reads the messages that a mirror lacks, under a permit from the {@link SyncScheduler}. While it waits, a read retains
 * only its size, and selects its messages again once it has the permit, so that thousands of waiting queues do not each
 * hold a batch of entries. Owned by the queue's executor.
 */
public final class BackfillReader {
    private final ReplicaComponents replica;

    /** Permit requests by mirror node. Cancelled on close, so that they do not retain a deleted queue in memory. */
    private final Map<Integer, SyncScheduler.Permit> pendingPermits = new HashMap<>();

    /** The permit that was just granted. Non-null only while {@link LeaderCore} selects the messages to read. */
    private SyncScheduler.@Nullable Permit grantedPermit;

    private boolean isClosed;

    public BackfillReader(ReplicaComponents replica) {
        this.replica = replica;
    }

    public void read(LeaderCore core, MirrorSession session, List<LiveMessage> messages) {
        long bytes = totalBytes(messages);
        SyncScheduler.Permit permit = grantedPermit;
        PeerLink link = replica.links().link(session.node());
        if (link == null || !link.isOpen()) {
            return; // the mirror's session ends when the link closes
        }
        if (permit != null && bytes <= permit.bytes()) {
            read(replica, messages, permit, copies -> {
                if (!isClosed) {
                    core.onBodiesRead(session, copies);
                }
            });
            grantedPermit = null;
        } else {
            // Reserve extra, because consumers may change which messages are selected before the permit is granted.
            long reservedBytes = Math.max(bytes, Math.min(2 * bytes, LeaderSettings.DEFAULT.syncBatchBytes()));
            SyncScheduler scheduler = replica.context().syncScheduler;
            SyncScheduler.Permit previous = pendingPermits.put(
                    session.node(),
                    scheduler.submit(
                            new SyncScheduler.Request(link, session.missingCount(), reservedBytes),
                            newPermit -> replica.executor().execute(() -> resume(core, session, newPermit))));
            if (previous != null) {
                scheduler.cancel(previous);
            }
        }
    }

    private void resume(LeaderCore core, MirrorSession session, SyncScheduler.Permit permit) {
        pendingPermits.remove(session.node(), permit);
        grantedPermit = permit;
        try {
            if (!isClosed) {
                core.resumeBackfill(session);
                replica.endOfBatchTask().schedule();
            }
        } finally {
            if (grantedPermit != null) {
                grantedPermit = null;
                permit.release();
            }
        }
    }

    public static long totalBytes(List<LiveMessage> messages) {
        return messages.stream().mapToLong(LiveMessage::bytes).sum();
    }

    /** Reads messages for another replica, and releases the permit once {@code sender} has passed them to the link. */
    public static void read(
            ReplicaComponents replica,
            List<LiveMessage> messages,
            SyncScheduler.Permit permit,
            Consumer<List<MessageCopy>> sender) {
        replica.disk().readCopies(messages, copies -> {
            replica.executor().runIsolated(() -> {
                sender.accept(copies);
                replica.endOfBatchTask().schedule();
            });
            permit.release();
        });
    }

    public void close() {
        isClosed = true;
        pendingPermits.values().forEach(replica.context().syncScheduler::cancel);
    }
}
