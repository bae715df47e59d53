package io.leveret.node.server.cleanup;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ConditionalRemoval;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.spi.DiscoveryClient;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Worker;
import io.leveret.node.runtime.WorkerPool;
import io.leveret.node.server.cleanup.KeepReason.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Forgets the members that {@link CleanupPolicy} gives up. Every node checks with its own discovery settings, because
 * only the newest hosts may have a current list. Nothing is looked up while all members are up. Has its own thread.
 */
public final class NodeCleanup implements AutoCloseable {
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final MetadataStore store;
    private final Supplier<DiscoveryClient> peers;
    private final NodeClock clock;
    private final boolean isForgetting;
    private final PeerLookup lookup;
    private final CleanupPolicy policy;
    private final CleanupLog log = new CleanupLog();
    /** Runs the lookups, which cannot be interrupted, so that a silent DNS server does not delay a shutdown. */
    private final WorkerPool resolver = new WorkerPool("node-cleanup-dns", 1, 1);

    private final Set<NodeName> changedMembers = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Object> closed = new CompletableFuture<>();
    private final Worker worker;

    /** Starts the checks. The metadata must record this node as up. */
    public NodeCleanup(
            NodeConfig config,
            MetadataStore store,
            Supplier<DiscoveryClient> peers,
            NodeClock clock,
            FaultHandler faultHandler) {
        this.store = store;
        this.peers = peers;
        this.clock = clock;
        this.isForgetting = config.discovery().cleanup().isForgetting();
        this.lookup = new PeerLookup(config);
        this.policy = new CleanupPolicy(config.discovery().cleanup(), config.netTickTime());
        this.worker = Worker.start("node-cleanup", this::step, faultHandler);
        MetadataListener listener = (delta, image) -> {
            if (delta.isReload() || !delta.nodes().isEmpty()) {
                changedMembers.addAll(delta.isReload() ? image.nodes().keySet() : delta.nodes());
                worker.wakeUp();
            }
        };
        store.addListener(listener);
    }

    private long step() {
        // Read the image first, so that a change which it already contains restarts the grace period in this step.
        ClusterImage image = store.cluster();
        for (NodeName member : changedMembers) {
            changedMembers.remove(member);
            policy.restartGracePeriods(member::equals);
        }
        log.endResolved(image);
        List<MemberAddress> down = image.addresses().values().stream()
                .filter(member -> !image.isLive(member.name()))
                .toList();
        boolean canCheck = store.hasMajority() && image.isLive(store.localNode());
        policy.restartGracePeriods(member -> !canCheck || image.isLive(member) || !image.isMember(member));
        long start = clock.nanoTime();
        try {
            if (canCheck && !down.isEmpty() && !checkAll(image, down)) {
                return RETRY_NANOS;
            }
        } catch (CompletionException e) {
            if (!closed.isDone()) {
                throw e;
            }
        }
        return policy.nanosUntilNextCheck(start, clock.nanoTime());
    }

    /** Returns false if a removal did not take effect, so that the check must be repeated. */
    private boolean checkAll(ClusterImage image, List<MemberAddress> down) {
        MemberListing listing = await(CompletableFuture.supplyAsync(() -> lookup.list(image), resolver));
        for (MemberAddress address : down) {
            NodeName member = address.name();
            KeepReason reason = policy.check(image, member, listing, any -> isResponding(address), clock.nanoTime());
            if (reason == null) {
                if (!forget(image, member)) {
                    return false;
                }
            } else if (isForgetting || reason.kind() == Kind.ONLY_LOG_WARNING) {
                log.onKept(member, reason);
            }
        }
        return true;
    }

    /** Compares the name in the response, because another node may have taken over the address. */
    private boolean isResponding(MemberAddress member) {
        return await(peers.get()
                .discover(member.control())
                .handle((response, failure) ->
                        failure == null && response.node().equals(member.name())));
    }

    private boolean forget(ClusterImage checked, NodeName member) {
        Outcome outcome = await(
                store.propose(ConditionalRemoval.command(checked, member)).exceptionally(NodeCleanup::unknownOutcome));
        if (!outcome.isRefused()) {
            log.onForgotten(member);
        } else if (outcome.requireRefusal().kind() == Outcome.RefusalKind.UNAVAILABLE) {
            KeepReason reason = new KeepReason(
                    Kind.PROPOSAL_FAILED, outcome.requireRefusal().reason());
            log.onKept(member, reason);
        }
        return !outcome.isRefused();
    }

    private static Outcome unknownOutcome(Throwable failure) {
        return Outcome.refused(
                Outcome.RefusalKind.UNAVAILABLE,
                "the cluster has not confirmed its removal, which will be retried: " + Causes.describe(failure));
    }

    /** Waits for the result. Throws {@link CompletionException} as soon as this object is closed. */
    private <T> T await(CompletionStage<T> stage) {
        CompletableFuture.anyOf(closed, stage.toCompletableFuture()).join();
        return stage.toCompletableFuture().join();
    }

    @Override
    public void close() {
        closed.completeExceptionally(new IllegalStateException("the broker is stopping"));
        worker.close();
        resolver.close();
    }
}
