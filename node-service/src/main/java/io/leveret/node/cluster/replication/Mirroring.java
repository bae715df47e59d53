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
    private static final int MAX_UNACKED_BYTES = 128 << 10;

    private final ReplicaComponents replica;
    private final MirrorCore core;

    private boolean isClosed;

    /** Whether all that came since the last answer went to the journal. */
    private boolean isAllJournalled = true;

    private int journalledEventCount;
    private long ackedRecordCount;
    private long unackedBytes;

    /**
     * @param boot of this node's process
     * @param lastHelloNumber the number of the last Hello that this replica sent in this boot, or 0
     */
    Mirroring(ReplicaComponents replica, long boot, long lastHelloNumber) {
        this.replica = replica;
        this.core = new MirrorCore(
                replica.context().localNodeNumber(),
                boot,
                replica.generation(),
                lastHelloNumber,
                replica.state(),
                this);
    }

    MirrorCore core() {
        return core;
    }

    /** Newer metadata, by which another node leads the queue, or none. */
    void updatePlacement(ReplicaSet newPlacement) {
        long previousEpoch = core.epoch();
        core.updatePlacement(newPlacement);
        if (core.epoch() != previousEpoch && newPlacement.leader() != ReplicaSet.NO_NODE) {
            PeerLink link = replica.context().link(newPlacement.leader());
            if (link != null && link.isOpen()) {
                replica.links().bind(link, newPlacement.leader());
                core.onConnected(newPlacement.leader());
            }
        }
    }

    /** Takes a message of another replica. */
    void onMessage(int node, ReplicaMessage message) {
        if (message instanceof ReplicaMessage.ToMirror toMirror) {
            onLeaderMessage(node, toMirror);
        }
    }

    /** The link to a node has ended. */
    void onDisconnected(int node) {

        core.onDisconnected(node);
    }

    private void onLeaderMessage(int node, ReplicaMessage.ToMirror message) {
        journalledEventCount = 0;
        core.onMessage(node, message);
        isAllJournalled &=
                message instanceof ReplicaMessage.Events batch && batch.events().size() == journalledEventCount;
    }

    /**
     * Answers the leader. A persistent message is confirmed only after the fsync, so one answer at that time also tells
     * that it was received. A transient message has no fsync to wait for.
     */
    void endOfBatch() {
        if (!isAllJournalled
                || unackedBytes > MAX_UNACKED_BYTES
                || !replica.disk().isFsyncImminent()
                || replica.disk().durableRecordCount() != ackedRecordCount) {
            isAllJournalled = true;
            unackedBytes = 0;
            ackedRecordCount = replica.disk().durableRecordCount();
            core.flush();
        }
    }

    /** Also answers while the disk hangs. */
    void tick() {
        core.tick();
        core.flush();
    }

    /** This replica leads, or is closed. */
    void close() {
        isClosed = true;
    }

    @Override
    public void append(ReplicaRecord record) {
        replica.disk().append(record);
        if (record instanceof ReplicaRecord.Queued) {
            Message message = ReplicaRecordCodec.messageOf(record);
            journalledEventCount++;
            unackedBytes += message == null ? 0 : message.memoryBytes();
        } else if (record instanceof ReplicaRecord.CutBegun) {
            replica.context().recoveredCounts.onMergeComplete(replica.generation());
        }
    }

    @Override
    public void onReleased(LiveMessage entry) {
        replica.disk().onReleased(entry);
    }

    @Override
    public void send(int node, ReplicaMessage message) {
        if (message instanceof ReplicaMessage.MergeResponse mergeResponse) {
            replica.context()
                    .recoveredCounts
                    .onSentForMerge(replica.generation(), mergeResponse.copies().size());
        }
        replica.links().send(node, message);
    }

    @Override
    public void readForMerge(ReplicaMessage.SessionId session, IdRangeSet coveredIds, List<LiveMessage> messages) {
        PeerLink link = replica.links().link(core.leader());
        if (link == null) {
            return; // the session has ended with its link
        }
        SyncScheduler.Request request =
                new SyncScheduler.Request(link, SyncScheduler.MERGE_PRIORITY, BackfillReader.totalBytes(messages));
        replica.context()
                .syncScheduler
                .submit(
                        request,
                        permit -> replica.executor().execute(() -> {
                            if (isClosed) {
                                permit.release();
                                return;
                            }
                            BackfillReader.read(replica, messages, permit, copies -> {
                                if (!isClosed) {
                                    core.onBodiesRead(session, coveredIds, copies);
                                }
                            });
                        }));
    }
}
