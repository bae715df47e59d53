package io.leveret.node.cluster.origin;

import io.leveret.model.Backoff;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.replication.context.ClaimSource;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Polls the nodes until their subscriptions have reached a queue's new leader, and serves such queries. Owned by one
 * executor; {@link #whenClaimed} and {@link #respond} are thread-safe. One query is in flight per queue and node.
 */
final class ClaimQueries implements ClaimSource {
    /** The request's type code, which must differ from those of {@link LeaderQuery} and {@link UsageQueries}. */
    static final byte TYPE_CODE = 6;

    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final Backoff BACKOFF_NANOS =
            new Backoff(TimeUnit.MILLISECONDS.toNanos(2), TimeUnit.MILLISECONDS.toNanos(50));

    private final OriginContext context;
    private final SerialExecutor executor;
    private final PeerRequests requests;
    private final LocalSubscriptions localSubscriptions;

    /** This node's subscriptions. Thread-safe. */
    @FunctionalInterface
    interface LocalSubscriptions {
        /** Whether this node knows the epoch, and no subscription is still on its way to that leader. */
        boolean haveResubscribed(long incarnation, long epoch);
    }

    ClaimQueries(
            OriginContext context, SerialExecutor executor, PeerRequests requests, LocalSubscriptions subscriptions) {
        this.context = context;
        this.executor = executor;
        this.requests = requests;
        this.localSubscriptions = subscriptions;
    }

    @Override
    public CompletionStage<Void> whenClaimed(long incarnation, long epoch, int failedNode) {
        long deadline = context.clock.nanoTime() + MAX_WAIT_NANOS;
        return CompletableFuture.allOf(context.store.cluster().nodes().values().stream()
                .filter(node -> !node.isWitness() && node.number() != failedNode)
                .map(node -> new Poll(node.name(), incarnation, epoch, deadline).start())
                .toArray(CompletableFuture[]::new));
    }

    /** Responds to another node's query. The type code has already been read. */
    ByteBuffer respond(ByteBuffer request) {
        boolean isDone = localSubscriptions.haveResubscribed(request.getLong(), request.getLong());
        return ByteBuffer.wrap(new byte[] {(byte) (isDone ? 1 : 0)});
    }

    private final class Poll {
        private final NodeName node;
        private final long incarnation;
        private final long epoch;
        private final long deadline;
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private long retries;

        Poll(NodeName node, long incarnation, long epoch, long deadline) {
            this.node = node;
            this.incarnation = incarnation;
            this.epoch = epoch;
            this.deadline = deadline;
        }

        CompletableFuture<Void> start() {
            executor.execute(this::attempt);
            return done;
        }

        private void attempt() {
            long remainingNanos = deadline - context.clock.nanoTime();
            if (remainingNanos <= 0) {
                done.complete(null);
            } else if (node.equals(context.self())) {
                onResponse(localSubscriptions.haveResubscribed(incarnation, epoch));
            } else if (!isReachable()) {
                done.complete(null);
            } else {
                ByteBuffer request = ByteBuffer.allocate(1 + 2 * Long.BYTES)
                        .put(TYPE_CODE)
                        .putLong(incarnation)
                        .putLong(epoch);
                requests.request(node, request.flip(), remainingNanos)
                        .thenAccept(response -> onResponse(response instanceof PeerResponse.Success success
                                && success.payload().get() == 1));
            }
        }

        private boolean isReachable() {
            ClusterNode member = context.store.cluster().node(node);
            return member != null && member.isLive() && context.transport.link(node) != null;
        }

        private void onResponse(boolean isDone) {
            if (isDone) {
                done.complete(null);
            } else {
                executor.schedule(this::attempt, BACKOFF_NANOS.delay(retries++));
            }
        }
    }
}
