package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerService;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.context.NodeNumbers;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaMessageCodec;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches replication messages in order from a peer link's executor to the replica's executor, then returns the
 * link's flow-control credit. A frame contains the queue's incarnation (i64) and a {@link ReplicaMessage}.
 */
final class ReplicationService implements PeerService, PeerListener {
    /** Flow-control credit withheld while the journal is congested. Limited by the links' credit windows. */
    private final ConcurrentLinkedQueue<WithheldCredit> withheldCredits = new ConcurrentLinkedQueue<>();

    private final ReplicaRegistry replicas;
    private final EarlyHelloBuffer earlyHellos;
    private final ReplicaContext context;

    private record WithheldCredit(PeerLink link, TrafficClass trafficClass, int bytes) {}

    ReplicationService(ReplicaRegistry replicas, EarlyHelloBuffer earlyHellos, ReplicaContext context) {
        this.earlyHellos = earlyHellos;
        this.replicas = replicas;
        this.context = context;
        context.journal.addCongestionClearedListener(this::returnWithheldCredits);
    }

    @Override
    public boolean releasesCreditManually() {
        return true;
    }

    @Override
    public void onFrame(PeerLink link, TrafficClass traffic, ByteBuffer in) {
        dispatch(link, traffic, in, null, in.remaining());
    }

    @Override
    public void onSharedFrame(PeerLink link, TrafficClass traffic, ByteBuffer in, byte[] sharedBody, int creditBytes) {
        dispatch(link, traffic, in, sharedBody, creditBytes);
    }

    private void dispatch(PeerLink link, TrafficClass traffic, ByteBuffer in, byte @Nullable [] sharedBody, int bytes) {
        long incarnation = in.getLong();
        int node = context.nodeNumbers().number(link.peer());
        LocalReplica replica =
                node == NodeNumbers.UNKNOWN ? null : findReplica(incarnation, link, node, in, sharedBody);
        if (replica == null) {
            // The metadata change that opens the replica has not been applied yet. The sender will retry.
            link.release(traffic, bytes);
            return;
        }
        ReplicaMessage message = decode(in, sharedBody);
        link.executor().runOn(replica.executor(), () -> {
            // The credit is returned even if handling the message fails.
            replica.executor().run(() -> replica.onReplicaMessage(link, node, message));
            returnCredit(link, traffic, bytes);
        });
    }

    private @Nullable LocalReplica findReplica(
            long incarnation, PeerLink link, int node, ByteBuffer in, byte @Nullable [] sharedBody) {
        LocalReplica replica = replicas.find(incarnation);
        if ((replica == null || !replica.hasPlacement())
                && in.remaining() <= EarlyHelloBuffer.MAX_FRAME_BYTES
                && decode(in, sharedBody) instanceof ReplicaMessage.Hello hello) {
            return earlyHellos.bufferUnlessReady(incarnation, link, node, hello);
        }
        return replica;
    }

    private static ReplicaMessage decode(ByteBuffer in, byte @Nullable [] sharedBody) {
        return ReplicaMessageCodec.decode(RecordReader.of(in).withTrailer(sharedBody));
    }

    /** Returns a frame's flow-control credit, or withholds it while the journal is congested to throttle leaders. */
    private void returnCredit(PeerLink link, TrafficClass traffic, int bytes) {
        if (context.journal.isCongested()) {
            withheldCredits.add(new WithheldCredit(link, traffic, bytes));
            // The congestion may have cleared before the credit was queued.
            if (!context.journal.isCongested()) {
                returnWithheldCredits();
            }
        } else {
            link.release(traffic, bytes);
        }
    }

    private void returnWithheldCredits() {
        for (WithheldCredit credit = withheldCredits.poll(); credit != null; credit = withheldCredits.poll()) {
            credit.link().release(credit.trafficClass(), credit.bytes());
        }
    }

    @Override
    public void onLinkUp(PeerLink link) {
        int node = context.nodeNumbers().number(link.peer());
        if (node != NodeNumbers.UNKNOWN) {
            replicas.all()
                    .forEach(
                            replica -> link.executor().handOver(replica.executor(), () -> replica.useLink(link, node)));
        }
    }

    @Override
    public void onLinkDown(PeerLink link) {
        context.syncScheduler.dispatch();
        int node = context.nodeNumbers().number(link.peer());
        if (node != NodeNumbers.UNKNOWN) {
            replicas.all()
                    .forEach(replica ->
                            link.executor().handOver(replica.executor(), () -> replica.onLinkDown(link, node)));
        }
    }

    @Override
    public void onWritable(PeerLink link, TrafficClass traffic) {
        if (traffic == TrafficClass.BACKFILL) {
            context.syncScheduler.dispatch();
        }
    }
}
