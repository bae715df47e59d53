package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MajorityListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.replication.context.UsageSource;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Queries every live data node for its clients' use of a queue, and serves such queries. When a node goes down or
 * restarts, its clients' usage is unknown, so that moment counts as a use of every queue. A node that keeps failing
 * thus postpones every expiry. Replicating the set of consumers instead would miss gets and declarations that cannot
 * reach the leader.
 *
 * <p>Owned by one executor; {@link #idleNanos} and {@link #respond} are thread-safe. At most {@link #MAX_ROUND_SIZE}
 * queries are in flight, no matter how many queues expire while a node is unresponsive.
 */
final class UsageQueries implements UsageSource, MajorityListener {
    /** The request's type code, which must differ from those of {@link LeaderQuery}. */
    static final byte TYPE_CODE = 5;

    private static final int MAX_ROUND_SIZE = 4096;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Time allowed for a responsive node of an older release to resubscribe its consumers. */
    private static final long RESUBSCRIBE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Query(long incarnation, CompletableFuture<Long> result) {}

    private final MetadataStore store;
    private final NodeClock clock;
    private final SerialExecutor executor;
    private final PeerRequests requests;
    private final LongFunction<@Nullable LocalUsage> localUsage;
    private final long graceNanos;
    private final StallDetector stallDetector;
    private final ArrayDeque<Query> pending = new ArrayDeque<>();
    private boolean isRoundInFlight;
    private volatile @Nullable Long lastDepartureNanos;
    /** When this node last regained the Raft majority, or null while it has no majority. */
    private volatile @Nullable Long resumedNanos;

    /** @param localUsage looks up a queue's usage by incarnation; returns null for an unknown queue */
    UsageQueries(
            OriginContext context,
            SerialExecutor executor,
            PeerRequests requests,
            LongFunction<@Nullable LocalUsage> localUsage) {
        this.store = context.store;
        this.clock = context.clock;
        this.graceNanos = context.replicas.context().settings.autoDeleteGraceNanos();
        this.executor = executor;
        this.requests = requests;
        this.localUsage = localUsage;
        this.stallDetector = new StallDetector(executor, clock);
        store.addEarlyListener(this::beforeChange);
        this.resumedNanos = clock.nanoTime();
        store.addMajorityListener(this);
    }

    @Override
    public void onMajorityLost() {
        resumedNanos = null;
    }

    @Override
    public void onMajorityRegained() {
        resumedNanos = clock.nanoTime();
    }

    /** Records when a peer goes down or restarts. Runs before the change is visible, so no query can miss it. */
    private void beforeChange(ClusterDelta delta, ClusterImage next) {
        if (!delta.isReload() && delta.nodes().isEmpty()) {
            return;
        }
        for (ClusterNode before : liveDataPeers(store.cluster())) {
            ClusterNode after = next.node(before.name());
            if (after == null || !after.isLive() || after.boot() != before.boot()) {
                lastDepartureNanos = clock.nanoTime();
            }
        }
    }

    private List<ClusterNode> liveDataPeers(ClusterImage image) {
        return image.nodes().values().stream()
                .filter(node ->
                        node.isLive() && !node.isWitness() && !node.name().equals(store.localNode()))
                .toList();
    }

    @Override
    public CompletionStage<Long> idleNanos(long incarnation) {
        Query query = new Query(incarnation, new CompletableFuture<>());
        executor.execute(() -> {
            pending.add(query);
            startRound();
        });
        return query.result();
    }

    private void startRound() {
        if (isRoundInFlight || pending.isEmpty()) {
            return;
        }
        isRoundInFlight = true;
        List<Query> round = new ArrayList<>();
        while (!pending.isEmpty() && round.size() < MAX_ROUND_SIZE) {
            round.add(pending.remove());
        }
        ClusterImage image = store.cluster();
        boolean isSupported = image.isEnabled(Feature.QUEUE_USAGE);
        long[] idleNanos = new long[round.size()];
        Arrays.fill(idleNanos, Long.MAX_VALUE);
        CompletableFuture<?>[] responses = liveDataPeers(image).stream()
                .map(node -> isSupported
                        ? query(node.name(), round, idleNanos)
                        : awaitResubscription(node.name(), idleNanos))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(responses)
                .whenCompleteAsync((ignored, failure) -> finishRound(round, idleNanos, failure == null), executor);
    }

    private CompletionStage<Void> query(NodeName node, List<Query> round, long[] idleNanos) {
        ByteBuffer request = ByteBuffer.allocate(1 + Long.BYTES * round.size()).put(TYPE_CODE);
        round.forEach(query -> request.putLong(query.incarnation()));
        return requests.request(node, request.flip(), TIMEOUT_NANOS).thenAccept(response -> {
            for (int i = 0; i < idleNanos.length; i++) {
                idleNanos[i] = Math.min(
                        idleNanos[i],
                        response instanceof PeerResponse.Success success
                                ? success.payload().getLong()
                                : UNKNOWN);
            }
        });
    }

    /**
     * Waits for the consumers of a node whose release does not support usage queries. If the node responds to two pings
     * some time apart, its consumers have had time to resubscribe at the leader.
     */
    private CompletionStage<Void> awaitResubscription(NodeName node, long[] idleNanos) {
        CompletableFuture<Boolean> isResponsive = new CompletableFuture<>();
        ping(node)
                .thenAccept(first -> executor.schedule(
                        () -> ping(node).thenAccept(second -> isResponsive.complete(first && second)),
                        RESUBSCRIBE_NANOS));
        return isResponsive.thenAccept(hasResponded -> {
            if (!hasResponded) {
                Arrays.fill(idleNanos, UNKNOWN);
            }
        });
    }

    /** Checks that a node responds, by querying a queue that cannot exist. Every release responds with a refusal. */
    private CompletionStage<Boolean> ping(NodeName node) {
        return requests.request(node, new LeaderQuery.Statistics().encodeRequest(0, 0), TIMEOUT_NANOS)
                .thenApply(PeerResponse.Refused.class::isInstance);
    }

    private void finishRound(List<Query> round, long[] idleNanos, boolean isValid) {
        Long departure = lastDepartureNanos;
        long maxIdleNanos = departure == null ? Long.MAX_VALUE : clock.nanoTime() - departure;
        for (int i = 0; i < idleNanos.length; i++) {
            Query query = round.get(i);
            query.result()
                    .complete(
                            isValid
                                    ? Math.min(
                                            Math.min(idleNanos[i], maxIdleNanos), localIdleNanos(query.incarnation()))
                                    : UNKNOWN);
        }
        isRoundInFlight = false;
        startRound();
    }

    /** Responds to another node's query. The type code has already been read. */
    ByteBuffer respond(ByteBuffer request) {
        ByteBuffer response = ByteBuffer.allocate(request.remaining());
        while (request.hasRemaining()) {
            long incarnation = request.getLong();
            response.putLong(localIdleNanos(incarnation));
        }
        return response.flip();
    }

    /**
     * Returns how long this node's clients have not used the queue. The result is unknown without a Raft majority, as
     * client connections are then closed, and right after a process stall, as requests may still be unread.
     */
    private long localIdleNanos(long incarnation) {
        LocalUsage usage = localUsage.apply(incarnation);
        Long resumed = resumedNanos;
        boolean isWithinGrace = resumed == null || clock.nanoTime() - resumed < graceNanos;
        long idleNanos = usage == null ? Long.MAX_VALUE : usage.idleNanos(isWithinGrace);
        return store.hasMajority() && !stallDetector.isRecovering() ? idleNanos : Math.min(idleNanos, UNKNOWN);
    }
}
