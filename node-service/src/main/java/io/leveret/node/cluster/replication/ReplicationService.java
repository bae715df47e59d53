package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerService;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaMessageCodec;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Passes the messages between replicas on different nodes from the link's executor to the replica's, in order, and
 * gives the link its credit back when they are handled. A frame contains the queue's incarnation (i64) and a
 * {@link ReplicaMessage}.
 */
final class ReplicationService implements PeerService, PeerListener {
    /** Handled frames whose credit is not given back yet. Bound: the windows of all links. */
    private final ConcurrentLinkedQueue<WithheldCredit> held = new ConcurrentLinkedQueue<>();

    private final ReplicaRegistry replicas;
    private final EarlyHelloBuffer early;
    private final ReplicaContext context;

    private record WithheldCredit(PeerLink link, TrafficClass trafficClass, int bytes) {}

    ReplicationService(ReplicaRegistry replicas, EarlyHelloBuffer early, ReplicaContext context) {
        this.early = early;
        this.replicas = replicas;
        this.context = context;
        context.journal.addRelievedListener(this::relieved);
    }

    @Override
    public boolean releasesItself() {
        return true;
    }

    @Override
    public void received(PeerLink link, TrafficClass trafficClass, ByteBuffer in) {
        dispatch(link, trafficClass, in, null, in.remaining());
    }

    @Override
    public void onSharedFrame(PeerLink link, TrafficClass trafficClass, ByteBuffer in, byte[] body, int creditBytes) {
        dispatch(link, trafficClass, in, body, creditBytes);
    }

    private void dispatch(PeerLink link, TrafficClass trafficClass, ByteBuffer in, byte @Nullable [] body, int bytes) {
        long incarnation = in.getLong();
        int node = context.numbers().number(link.peer());
        LocalReplica replica = node == NodeNumbers.UNKNOWN ? null : receiver(incarnation, link, node, in, body);
        if (replica == null) {
            // The metadata that opens the replica is on its way. The other side repeats the message.
            link.release(trafficClass, bytes);
            return;
        }
        ReplicaMessage message = decode(in, body);
        SerialExecutor here = link.executor();
        if (here == replica.executor().loop()) {
            replica.executor().run(() -> replica.fromReplica(link, node, message));
            release(link, trafficClass, bytes);
        } else {
            here.handOver(replica.executor(), () -> {
                // Whatever becomes of the message, the link gets its credit back.
                replica.executor().run(() -> replica.fromReplica(link, node, message));
                release(link, trafficClass, bytes);
            });
        }
    }

    private @Nullable LocalReplica receiver(
            long incarnation, PeerLink link, int node, ByteBuffer in, byte @Nullable [] body) {
        LocalReplica replica = replicas.find(incarnation);
        if ((replica == null || !replica.isPlaced())
                && in.remaining() <= EarlyHelloBuffer.FRAME_BYTES_MAX
                && decode(in, body) instanceof ReplicaMessage.Hello hello) {
            return early.keep(incarnation, link, node, hello);
        }
        return replica;
    }

    private static ReplicaMessage decode(ByteBuffer in, byte @Nullable [] body) {
        return ReplicaMessageCodec.decode(
                new RecordReader(in.array(), in.arrayOffset() + in.position(), in.remaining()).withTrailer(body));
    }

    /**
     * Gives the credit of a frame back, but keeps it while the journal is congested: then leaders send less to the
     * mirrors here.
     */
    private void release(PeerLink link, TrafficClass trafficClass, int bytes) {
        if (context.journal.isCongested()) {
            held.add(new WithheldCredit(link, trafficClass, bytes));
            // The journal may have been relieved before the frame was added.
            if (!context.journal.isCongested()) {
                relieved();
            }
        } else {
            link.release(trafficClass, bytes);
        }
    }

    private void relieved() {
        for (WithheldCredit each = held.poll(); each != null; each = held.poll()) {
            each.link().release(each.trafficClass(), each.bytes());
        }
    }

    @Override
    public void linkUp(PeerLink link) {
        int node = context.numbers().number(link.peer());
        if (node != NodeNumbers.UNKNOWN) {
            replicas.all()
                    .forEach(replica ->
                            link.executor().handOver(replica.executor(), () -> replica.connected(link, node)));
        }
    }

    @Override
    public void linkDown(PeerLink link) {
        context.sync.dispatch();
        int node = context.numbers().number(link.peer());
        if (node != NodeNumbers.UNKNOWN) {
            replicas.all()
                    .forEach(replica ->
                            link.executor().handOver(replica.executor(), () -> replica.disconnected(link, node)));
        }
    }

    @Override
    public void writable(PeerLink link, TrafficClass trafficClass) {
        if (trafficClass == TrafficClass.BACKFILL) {
            context.sync.dispatch();
        }
    }
}
