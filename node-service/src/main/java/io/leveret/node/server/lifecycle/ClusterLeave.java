package io.leveret.node.server.lifecycle;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.control.spi.DiscoveryClient;
import io.leveret.node.runtime.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a node from its cluster without losing mirrored messages. A stopped node cannot hand over its messages, and
 * if scripts reset two of three nodes together, the third has no majority to remove them. The node therefore rejoins
 * the cluster one last time, but serves no clients:
 *
 * <pre>
 * start -> wait until other nodes have its queues in sync -> hand over its leaders -> LeaveCluster -> give up its vote
 * </pre>
 *
 * <p>Several nodes may leave concurrently, because each keeps its vote until its last step, and the queues are checked
 * again when LeaveCluster is applied. If other nodes fail during the handover, a queue may need this node again. The
 * handover cannot be undone, so the caller must then retry with a new broker. Blocking, and not thread-safe.
 */
public final class ClusterLeave {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLeave.class);
    private static final long POLL_MILLIS = 200;
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_LISTED_QUEUES = 5;

    private final RatisMetadataStore store;
    private final LocalReplicas replicas;
    private final DiscoveryClient peers;
    private final NodeName self;
    private final CompletableFuture<Object> aborted;
    private String waitReason = "it cannot reach a majority of the nodes. Start them";
    private List<QueueName> unmirroredQueues = List.of();
    private CompletableFuture<Boolean> pendingSyncs = CompletableFuture.completedFuture(true);

    /** Starts the broker components that communicate with other nodes. */
    @FunctionalInterface
    public interface StartupStep {
        void run() throws IOException, InterruptedException, ExecutionException;
    }

    /** @param aborted aborts all waiting, including during startup, when it completes exceptionally */
    public ClusterLeave(
            RatisMetadataStore store,
            LocalReplicas replicas,
            DiscoveryClient peers,
            CompletableFuture<Object> aborted) {
        this.peers = peers;
        this.store = store;
        this.replicas = replicas;
        this.self = store.localNode();
        this.aborted = aborted;
    }

    /**
     * Leaves the cluster, and blocks until no other node depends on this one. Returns the unmirrored queues that are
     * lost with this node, or an empty Optional if the caller must retry. On timeout, throws with the reason.
     */
    public Optional<List<QueueName>> run(StartupStep start, Duration timeout) throws IOException, InterruptedException {
        CompletableFuture<?> removed = store.voterRemoval().expectRemoval().toCompletableFuture();
        removed.whenComplete((done, failure) -> aborted.completeExceptionally(
                Objects.requireNonNullElse(failure, new IllegalStateException("this node has left"))));
        aborted.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        try {
            start.run();
            if (!leave()) {
                return Optional.empty();
            }
        } catch (ExecutionException e) {
            String reason = removed.handle((done, failure) -> failure == null ? null : failure.getMessage())
                    .getNow(aborted.isDone() ? waitReason : String.valueOf(e.getMessage()));
            if (reason != null) {
                throw new IllegalStateException(
                        "node " + self + " cannot leave its cluster, and keeps its data: " + reason
                                + ", and try again. 'force_reset' deletes the data, even if messages are lost",
                        e);
            }
        }
        return Optional.of(unmirroredQueues);
    }

    /** Runs the steps of leaving. Returns false if a queue needs this node again after its leaders were moved. */
    private boolean leave() throws InterruptedException, ExecutionException {
        while (!isLastMember() && !(checkAndSyncQueues() && checkMajorityRemains())) {
            pause();
        }
        LOG.info(
                "all mirrored queues of {} are in sync on other nodes, so it" + " hands its leaders over and leaves",
                self);
        await(replicas.stop(HANDOVER_TIMEOUT.toNanos(), () -> {}));
        while (!isLastMember() && store.cluster().node(self) != null) {
            if (checkAndSyncQueues()) {
                proposeToLeave();
            } else if (isNeededByAnyQueue()) {
                return false;
            }
            pause();
        }
        waitReason = "the remaining nodes have not agreed yet. Check that they are running";
        if (store.cluster().node(self) == null) {
            store.voterRemoval().resign();
        }
        while (!isLastMember()) {
            pause();
        }
        return true;
    }

    /** Whether a mirrored queue with a local replica has no leader, or may lack messages that only this node has. */
    private boolean isNeededByAnyQueue() {
        return store.cluster().placements().values().stream()
                .anyMatch(placement -> placement.isAbandoned(self)
                        || (placement.leader() == null
                                && placement.replica(self) != null
                                && placement.replicas().size() > 1));
    }

    private boolean isLastMember() {
        return otherMembers().isEmpty();
    }

    /** The other members. Includes non-voters, which may return after a force_boot and need this node's data. */
    private List<NodeName> otherMembers() {
        return Stream.concat(store.voters().stream(), store.cluster().nodes().keySet().stream())
                .filter(node -> !node.equals(self))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns true if no queue depends on this node. Otherwise starts their mirror sync, even in manual mode. */
    private boolean checkAndSyncQueues() {
        List<QueueName> queues = store.cluster().queuesDependingOn(self);
        if (!queues.isEmpty()) {
            queues.forEach(replicas::synchronise);
            requestSyncFromLeaders(queues);
            waitReason = "no other running node has all messages of "
                    + queues.stream().limit(MAX_LISTED_QUEUES).toList()
                    + (queues.size() > MAX_LISTED_QUEUES ? " and " + (queues.size() - MAX_LISTED_QUEUES) + " more" : "")
                    + ". Start the nodes of the mirrors, or let the policy ask for a mirror on another node";
        }
        return queues.isEmpty();
    }

    /**
     * Requests a mirror sync from the remote leaders of these queues, one at a time. A queue with a remote leader can
     * depend on this node after a failover, until the messages recovered from the local replica are replicated.
     */
    private void requestSyncFromLeaders(List<QueueName> queues) {
        if (!pendingSyncs.isDone()) {
            return;
        }
        ClusterImage image = store.cluster();
        for (QueueName name : queues) {
            QueuePlacement queue = image.placement(name);
            NodeName leader = queue == null ? null : queue.leader();
            MemberAddress address = leader == null || leader.equals(self)
                    ? null
                    : image.addresses().get(leader);
            if (address != null) {
                pendingSyncs = pendingSyncs.thenCompose(done -> aborted.isDone()
                        ? CompletableFuture.completedFuture(false)
                        : peers.synchronise(address.control(), name));
            }
        }
    }

    private boolean checkMajorityRemains() {
        List<NodeName> others = otherMembers();
        List<NodeName> down =
                others.stream().filter(node -> !store.cluster().isLive(node)).toList();
        boolean hasMajority = 2 * down.size() < others.size();
        waitReason = hasMajority
                ? "the other nodes have not agreed yet. Check that they are running"
                : "the other nodes would have no majority. Start or forget " + down;
        return hasMajority;
    }

    /** Proposes the next command for leaving. Failures are ignored, because the caller polls the cluster metadata. */
    private void proposeToLeave() throws InterruptedException, ExecutionException {
        ClusterImage image = store.cluster();
        unmirroredQueues = image.placements().values().stream()
                .filter(placement -> placement.nodes().equals(List.of(self)))
                .map(QueuePlacement::queue)
                .toList();
        ClusterCommand next = image.isLive(self)
                ? new ClusterCommand.NodeLeaving(self, store.boot())
                : new ClusterCommand.LeaveCluster(self);
        await(store.propose(next).handle((outcome, failure) -> true));
    }

    private void pause() throws InterruptedException, ExecutionException {
        Pause.sleepMillis(POLL_MILLIS);
        if (aborted.isDone()) {
            aborted.get();
        }
    }

    private void await(CompletionStage<?> stage) throws InterruptedException, ExecutionException {
        CompletableFuture.anyOf(aborted, stage.toCompletableFuture()).get();
    }
}
