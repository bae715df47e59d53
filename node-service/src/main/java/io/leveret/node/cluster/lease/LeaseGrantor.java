package io.leveret.node.cluster.lease;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.runtime.NodeClock;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Grants routing leases to other nodes, and reports the outstanding leases to a {@link MetadataBarrier}.
 *
 * <p>A lease is recorded before its definitions version is read, and a barrier reads the leases after its change is
 * applied. So each lease either includes the change or is reported. Thread-safe. Holds one entry per peer.
 */
final class LeaseGrantor {
    static final byte RENEW = 0;
    static final byte RELEASE = 1;

    /** Lease duration, and therefore the longest time that an unresponsive node can delay declarations. */
    static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long this node treats a granted lease as valid. The margin allows for a slow clock on the holder. */
    static final long GRANT_NANOS = LEASE_NANOS + LEASE_NANOS / 20;

    private final LeaseContext context;
    private final NodeClock clock;
    private final long inheritedExpiry;
    private final Map<NodeName, Long> expiries = new ConcurrentHashMap<>();

    /** The response to a lease renewal. The holder must apply the log up to {@code version} before using it. */
    record Grant(int votersHash, LogPosition version) {
        static Grant decode(ByteBuffer in) {
            return new Grant(in.getInt(), LogPosition.decode(in));
        }

        ByteBuffer encode() {
            ByteBuffer position = version.encode();
            return ByteBuffer.allocate(Integer.BYTES + position.remaining())
                    .putInt(votersHash)
                    .put(position)
                    .flip();
        }
    }

    /**
     * Confirms to a {@link MetadataBarrier} that its change is applied, and lists the leases that may predate it.
     *
     * @param inheritedNanos how much longer leases granted before this node's last restart may be valid
     * @param remainingNanos the remaining time of the latest lease, for each node that has ever requested one
     */
    record Ack(int votersHash, long inheritedNanos, Map<NodeName, Long> remainingNanos) {
        static Ack decode(ByteBuffer bytes) {
            RecordReader in = readerOf(bytes);
            int votersHash = in.getFixedInt();
            long inherited = in.getVarint();
            Map<NodeName, Long> remaining = new HashMap<>();
            in.getList(reader -> Map.entry(new NodeName(reader.getText()), reader.getVarint()))
                    .forEach(entry -> remaining.put(entry.getKey(), entry.getValue()));
            return new Ack(votersHash, inherited, remaining);
        }

        ByteBuffer encode() {
            RecordWriter out = new RecordWriter();
            out.putFixedInt(votersHash);
            out.putVarint(inheritedNanos);
            out.putList(remainingNanos.entrySet(), (writer, entry) -> {
                writer.putText(entry.getKey().value());
                writer.putVarint(entry.getValue());
            });
            return ByteBuffer.wrap(out.toByteArray());
        }
    }

    LeaseGrantor(LeaseContext context, NodeClock clock) {
        this.context = context;
        this.clock = clock;
        this.inheritedExpiry = clock.nanoTime() + GRANT_NANOS;
    }

    /** Hashes a Raft configuration. Quorums intersect only if they are based on the same voters. */
    static int hashVoters(Set<NodeName> voters) {
        return voters.stream().map(NodeName::value).sorted().toList().hashCode();
    }

    CompletionStage<ByteBuffer> onLeaseRequest(NodeName holder, ByteBuffer request) {
        if (request.get() == RELEASE) {
            expiries.put(holder, clock.nanoTime());
            return CompletableFuture.completedFuture(ByteBuffer.allocate(0));
        }
        return grant(holder);
    }

    /** Encodes a renewal for the Raft connection, which unlike a link identifies neither of its ends. */
    static ByteBuffer encodeRaftRenewal(NodeName holder, NodeName voter) {
        RecordWriter out = new RecordWriter();
        out.putText(holder.value());
        out.putText(voter.value());
        return ByteBuffer.wrap(out.toByteArray());
    }

    CompletionStage<ByteBuffer> onRaftRenewal(ByteBuffer request) {
        RecordReader in = readerOf(request);
        NodeName holder = new NodeName(in.getText());
        NodeName voter = new NodeName(in.getText());
        return voter.equals(context.localNode())
                ? grant(holder)
                : CompletableFuture.failedFuture(new IllegalArgumentException("this node is not " + voter));
    }

    private static RecordReader readerOf(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return new RecordReader(copy);
    }

    private CompletionStage<ByteBuffer> grant(NodeName holder) {
        if (!context.hasCaughtUp()) {
            return CompletableFuture.failedFuture(new IllegalStateException("this node is still starting"));
        }
        // Read the clock under the entry's lock, so that a concurrent grant cannot store an earlier expiry afterwards.
        expiries.compute(holder, (node, previous) -> clock.nanoTime() + GRANT_NANOS);
        return CompletableFuture.completedFuture(
                new Grant(hashVoters(context.voters()), context.definitionsVersion()).encode());
    }

    CompletionStage<ByteBuffer> onBarrierRequest(ByteBuffer request) {
        return context.whenApplied(LogPosition.decode(request)).thenApply(applied -> {
            long now = clock.nanoTime();
            Map<NodeName, Long> remaining = new HashMap<>();
            expiries.forEach((holder, expiry) -> remaining.put(holder, Math.max(0, expiry - now)));
            return new Ack(hashVoters(context.voters()), Math.max(0, inheritedExpiry - now), remaining).encode();
        });
    }
}
