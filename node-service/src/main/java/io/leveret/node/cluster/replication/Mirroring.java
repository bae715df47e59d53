package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.context.BackfillReader;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.MirrorCore;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaOutput;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.flow.SyncScheduler;
import java.util.List;

/**
 * The mirror role of a local replica. Connects a {@link MirrorCore} to the journal and the links. {@code Leadership} is
 * the counterpart for the leader role. Owned by the queue's executor.
 */
final class Mirroring implements ReplicaOutput {
    /** Maximum size of unacked events before an ack is forced. The leader keeps events in memory until acked. */
    private static final int MAX_UNACKED_BYTES = 128 << 10;

    private final ReplicaComponents replica;
    private final MirrorCore core;

    private boolean isClosed;

    /** Whether everything received since the last ack was written to the journal. */
    private boolean isAllJournalled = true;

    private int journalledEvents;
    private long ackedRecords;
    private long unackedBytes;

    /** @param lastHelloNumber sequence number of this replica's last Hello message since the node started, or 0 */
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

    /** Applies a newer placement in which this node is not the leader. */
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

    void onMessage(int node, ReplicaMessage message) {
        if (message instanceof ReplicaMessage.ToMirror toMirror) {
            onLeaderMessage(node, toMirror);
        }
    }

    void onDisconnected(int node) {

        core.onDisconnected(node);
    }

    private void onLeaderMessage(int node, ReplicaMessage.ToMirror message) {
        journalledEvents = 0;
        core.onMessage(node, message);
        isAllJournalled &=
                message instanceof ReplicaMessage.Events batch && batch.events().size() == journalledEvents;
    }

    /**
     * Sends an ack to the leader, unless it can wait for an imminent fsync. Persistent messages are only confirmed
     * after the fsync, so one ack can report both receipt and durability. Transient messages are acked immediately.
     */
    void endOfBatch() {
        if (!isAllJournalled
                || unackedBytes > MAX_UNACKED_BYTES
                || !replica.disk().isFsyncImminent()
                || replica.disk().durableRecordCount() != ackedRecords) {
            isAllJournalled = true;
            unackedBytes = 0;
            ackedRecords = replica.disk().durableRecordCount();
            core.flush();
        }
    }

    /** Checks timeouts, and sends any pending ack to the leader, even if the disk is stalled. */
    void tick() {
        core.tick();
        core.flush();
    }

    /** Called when this replica becomes the leader or is closed. */
    void close() {
        isClosed = true;
    }

    @Override
    public void append(ReplicaRecord record) {
        replica.disk().append(record);
        if (record instanceof ReplicaRecord.Queued) {
            Message message = ReplicaRecordCodec.messageOf(record);
            journalledEvents++;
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
        if (message instanceof ReplicaMessage.MergeResponse response) {
            replica.context()
                    .recoveredCounts
                    .onSentForMerge(replica.generation(), response.copies().size());
        }
        replica.links().send(node, message);
    }

    @Override
    public void readForMerge(ReplicaMessage.SessionId session, IdRangeSet coveredIds, List<LiveMessage> messages) {
        PeerLink link = replica.links().link(core.leader());
        if (link == null) {
            return; // the link to the leader has closed, which ended the session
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
