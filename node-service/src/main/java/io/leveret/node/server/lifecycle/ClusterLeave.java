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
 * Takes a node out of its cluster without the loss of a mirrored message. The node takes part in the cluster once more,
 * but serves no clients:
 *
 * <pre>
 * start -> wait until other nodes have its queues in sync -> hand over its leaders -> LeaveCluster -> give up its vote
 * </pre>
 *
 * <p>Several nodes may leave at once, because each votes until its last step, and the metadata checks the queues again
 * when it applies LeaveCluster. Other nodes may fail during the handover, so that a queue needs this node again. The handover
 * cannot be undone, so the caller then begins anew with another broker. One thread, which it blocks.
 */
public final class ClusterLeave {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLeave.class);
    private static final long LOOK_MILLIS = 200;
    private static final Duration MOVE_WITHIN = Duration.ofSeconds(15);
    private static final int NAMED_MAX = 5;

    private final RatisMetadataStore store;
    private final LocalReplicas replicas;
    private final DiscoveryClient peers;
    private final NodeName self;
    private final CompletableFuture<Object> ended;
    private String obstacle = "it cannot reach a majority of the nodes. Start them";
    private List<QueueName> unmirrored = List.of();
    private CompletableFuture<Boolean> asking = CompletableFuture.completedFuture(true);

    /** Starts the parts of a broker that other nodes see. */
    @FunctionalInterface
    public interface StartupStep {
        void run() throws IOException, InterruptedException, ExecutionException;
    }

    /** @param ended ends all waiting when it fails, also that of the start */
    public ClusterLeave(
            RatisMetadataStore store, LocalReplicas replicas, DiscoveryClient peers, CompletableFuture<Object> ended) {
        this.peers = peers;
        this.store = store;
        this.replicas = replicas;
        this.self = store.localNode();
        this.ended = ended;
    }

    /**
     * Returns when no other node counts on this one.
     *
     * @return the queues that the cluster has lost, because they were not mirrored; no list if the node must begin anew
     * @throws IllegalStateException says what was in the way when the time was over
     */
    public Optional<List<QueueName>> run(StartupStep start, Duration within) throws IOException, InterruptedException {
        CompletableFuture<?> removed = store.removal().expect().toCompletableFuture();
        removed.whenComplete((done, refusal) -> ended.completeExceptionally(
                Objects.requireNonNullElse(refusal, new IllegalStateException("this node has left"))));
        ended.orTimeout(within.toMillis(), TimeUnit.MILLISECONDS);
        try {
            start.run();
            if (!leave()) {
                return Optional.empty();
            }
        } catch (ExecutionException e) {
            String why = removed.handle((done, refusal) -> refusal == null ? null : refusal.getMessage())
                    .getNow(ended.isDone() ? obstacle : String.valueOf(e.getMessage()));
            if (why != null) {
                throw new IllegalStateException(
                        "node " + self + " cannot leave its cluster, and keeps its data: " + why
                                + ", and try again. 'force_reset' deletes the data, even if messages are lost",
                        e);
            }
        }
        return Optional.of(unmirrored);
    }

    /** Returns false if a queue needs this node after the handover. */
    private boolean leave() throws InterruptedException, ExecutionException {
        while (!isLast() && !(areQueuesSafe() && doesMajorityRemain())) {
            pause();
        }
        LOG.info(
                "all mirrored queues of {} are in sync on other nodes, so it" + " hands its leaders over and leaves",
                self);
        await(replicas.stop(MOVE_WITHIN.toNanos(), () -> {}));
        while (!isLast() && store.cluster().node(self) != null) {
            if (areQueuesSafe()) {
                proposeToLeave();
            } else if (isAwaited()) {
                return false;
            }
            pause();
        }
        obstacle = "the remaining nodes have not agreed yet. Check that they are running";
        if (store.cluster().node(self) == null) {
            store.removal().resign();
        }
        while (!isLast()) {
            pause();
        }
        return true;
    }

    /** Whether a queue has no leader, or lacks messages of this node. A queue whose leader has just moved only needs a moment. */
    private boolean isAwaited() {
        return store.cluster().placements().values().stream()
                .anyMatch(each -> each.isAbandoned(self)
                        || (each.leader() == null
                                && each.replica(self) != null
                                && each.replicas().size() > 1));
    }

    private boolean isLast() {
        return others().isEmpty();
    }

    /** Also those without a vote: after force_boot they return for what only this node has. */
    private List<NodeName> others() {
        return Stream.concat(store.voters().stream(), store.cluster().nodes().keySet().stream())
                .filter(each -> !each.equals(self))
                .distinct()
                .sorted()
                .toList();
    }

    /** Also begins to synchronise the queues that are not, because their policy may leave that to an operator. */
    private boolean areQueuesSafe() {
        List<QueueName> needing = store.cluster().queuesNeeding(self);
        if (!needing.isEmpty()) {
            needing.forEach(replicas::synchronise);
            askLeadersToSynchronise(needing);
            obstacle = "no other running node has all messages of "
                    + needing.stream().limit(NAMED_MAX).toList()
                    + (needing.size() > NAMED_MAX ? " and " + (needing.size() - NAMED_MAX) + " more" : "")
                    + ". Start the nodes of the mirrors, or let the policy ask for a mirror on another node";
        }
        return needing.isEmpty();
    }

    /** A replica that was merged counts as needed until it is in sync, and its leader is elsewhere. One request at a time. */
    private void askLeadersToSynchronise(List<QueueName> queues) {
        if (!asking.isDone()) {
            return;
        }
        ClusterImage image = store.cluster();
        for (QueueName each : queues) {
            QueuePlacement queue = image.placement(each);
            NodeName leader = queue == null ? null : queue.leader();
            MemberAddress address = leader == null || leader.equals(self)
                    ? null
                    : image.addresses().get(leader);
            if (address != null) {
                asking = asking.thenCompose(done -> ended.isDone()
                        ? CompletableFuture.completedFuture(false)
                        : peers.synchronise(address.control(), each));
            }
        }
    }

    private boolean doesMajorityRemain() {
        List<NodeName> others = others();
        List<NodeName> down =
                others.stream().filter(each -> !store.cluster().isLive(each)).toList();
        boolean isEnough = 2 * down.size() < others.size();
        obstacle = isEnough
                ? "the other nodes have not agreed yet. Check that they are running"
                : "the other nodes would have no majority. Start or forget " + down;
        return isEnough;
    }

    /** A proposal may be refused, or get no answer. The image shows what has become of it. */
    private void proposeToLeave() throws InterruptedException, ExecutionException {
        ClusterImage image = store.cluster();
        unmirrored = image.placements().values().stream()
                .filter(each -> each.nodes().equals(List.of(self)))
                .map(QueuePlacement::queue)
                .toList();
        ClusterCommand next = image.isLive(self)
                ? new ClusterCommand.NodeLeaving(self, store.boot())
                : new ClusterCommand.LeaveCluster(self);
        await(store.propose(next).handle((outcome, failure) -> true));
    }

    private void pause() throws InterruptedException, ExecutionException {
        Pause.millis(LOOK_MILLIS);
        if (ended.isDone()) {
            ended.get();
        }
    }

    private void await(CompletionStage<?> stage) throws InterruptedException, ExecutionException {
        CompletableFuture.anyOf(ended, stage.toCompletableFuture()).get();
    }
}
