package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.core.MirrorCore;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaOutput;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.flow.SyncScheduler;
import java.util.List;

/**
 * A local replica while it is a mirror: a {@link MirrorCore} with its journal and its links. {@link Leadership} is the
 * counterpart while the replica leads. Owned by the queue's executor.
 */
final class Mirroring implements ReplicaOutput {
    /** More is answered at once, because the leader keeps events in memory until then. */
    private static final int UNANSWERED_BYTES_MAX = 128 << 10;

    private final ReplicaComponents replica;
    private final MirrorCore core;

    private boolean isEnded;

    /** Whether all that came since the last answer went to the journal. */
    private boolean isAllJournalled = true;

    private int events;
    private long answeredRecords;
    private long unansweredBytes;

    /**
     * @param boot of this node's process
     * @param lastHello the number of the last Hello that this replica sent in this boot, or 0
     */
    Mirroring(ReplicaComponents replica, long boot, long lastHello) {
        this.replica = replica;
        this.core =
                new MirrorCore(replica.context().self(), boot, replica.generation(), lastHello, replica.state(), this);
    }

    MirrorCore core() {
        return core;
    }

    /** Newer metadata, by which another node leads the queue, or none. */
    void placement(ReplicaSet next) {
        long epochBefore = core.epoch();
        core.placement(next);
        if (core.epoch() != epochBefore && next.leader() != ReplicaSet.NOBODY) {
            PeerLink link = replica.context().link(next.leader());
            if (link != null && link.isOpen()) {
                replica.links().bind(link, next.leader());
                core.connected(next.leader());
            }
        }
    }

    /** Takes a message of another replica. */
    void received(int node, ReplicaMessage message) {
        if (message instanceof ReplicaMessage.ToMirror toMirror) {
            fromLeader(node, toMirror);
        }
    }

    /** The link to a node has ended. */
    void disconnected(int node) {

        core.disconnected(node);
    }

    private void fromLeader(int node, ReplicaMessage.ToMirror message) {
        events = 0;
        core.received(node, message);
        isAllJournalled &=
                message instanceof ReplicaMessage.Events batch && batch.events().size() == events;
    }

    /**
     * Answers the leader. A persistent message is confirmed only after the fsync, so one answer at that time also tells
     * that it was received. A transient message has no fsync to wait for.
     */
    void endOfBatch() {
        if (!isAllJournalled
                || unansweredBytes > UNANSWERED_BYTES_MAX
                || !replica.disk().isSoonDurable()
                || replica.disk().durableRecords() != answeredRecords) {
            isAllJournalled = true;
            unansweredBytes = 0;
            answeredRecords = replica.disk().durableRecords();
            core.flush();
        }
    }

    /** Also answers while the disk hangs. */
    void tick() {
        core.tick();
        core.flush();
    }

    /** This replica leads, or is closed. */
    void end() {
        isEnded = true;
    }

    @Override
    public void append(ReplicaRecord record) {
        replica.disk().append(record);
        if (record instanceof ReplicaRecord.Queued) {
            Message message = ReplicaRecordCodec.tail(record);
            events++;
            unansweredBytes += message == null ? 0 : message.memoryBytes();
        } else if (record instanceof ReplicaRecord.CutBegun) {
            replica.context().found.cut(replica.generation());
        }
    }

    @Override
    public void released(LiveMessage entry) {
        replica.disk().released(entry);
    }

    @Override
    public void send(int node, ReplicaMessage message) {
        if (message instanceof ReplicaMessage.MergeResponse brought) {
            replica.context()
                    .found
                    .brought(replica.generation(), brought.copies().size());
        }
        replica.links().send(node, message);
    }

    @Override
    public void readForMerge(ReplicaMessage.SessionId session, IdRangeSet covered, List<LiveMessage> wanted) {
        PeerLink link = replica.links().link(core.leader());
        if (link == null) {
            return; // the session has ended with its link
        }
        SyncScheduler.Request request =
                new SyncScheduler.Request(link, SyncScheduler.MERGE, BackfillReader.bytes(wanted));
        replica.context()
                .sync
                .submit(
                        request,
                        permit -> replica.executor().execute(() -> {
                            if (isEnded) {
                                permit.release();
                                return;
                            }
                            BackfillReader.read(replica, wanted, permit, copies -> {
                                if (!isEnded) {
                                    core.bodiesRead(session, covered, copies);
                                }
                            });
                        }));
    }
}
