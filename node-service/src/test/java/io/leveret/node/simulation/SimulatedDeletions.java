package io.leveret.node.simulation;

import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.leader.ConditionalDeleter;
import io.leveret.node.cluster.replication.leader.LeaderDriver;
import io.leveret.node.runtime.ManualExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Asks the leaders of a {@link SimulatedCluster} to delete the queue if it is empty, and declares it again. A command may
 * take long to enter the log, also after its proposal has timed out or its leader has failed. Checks I22.
 */
final class SimulatedDeletions {
    private final SimulatedCluster cluster;
    private final Random random;
    private final int meanDelaySteps;
    /** Runs the deleters' callbacks and retries, so that their time passes without expiring messages. */
    private final ManualExecutor executor = new ManualExecutor();

    private final List<Proposal> proposals = new ArrayList<>();
    private final List<Runnable> finalChecks = new ArrayList<>();

    /** One request at one leader, with all its proposals. */
    private static final class Attempt {
        final SimulatedReplica replica;
        final LeaderDriver driver;
        final DeletionRequest request;
        /** A node's metadata reflects a command before its proposal completes. Its replicas may still lag. */
        int outcomeImage;

        Attempt(SimulatedReplica replica, DeletionRequest request) {
            this.replica = replica;
            this.driver = replica.served;
            this.request = request;
        }

        boolean isRunning() {
            return replica.node.replica == replica && replica.served == driver;
        }
    }

    private record Proposal(Attempt attempt, ClusterCommand command, CompletableFuture<Outcome> outcome) {}

    SimulatedDeletions(SimulatedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.meanDelaySteps = random.nextInt(3) == 0 ? 600 : 60;
    }

    void step() {
        SimulatedReplica replica = cluster.nodes.get(random.nextInt(cluster.nodes.size())).replica;
        if (replica != null && replica.served != null && random.nextInt(30) == 0) {
            DeletionRequest request = new DeletionRequest(random.nextInt(4) == 0, true, random.nextBoolean(), "guest");
            request(new Attempt(replica, request));
        }
        if (!proposals.isEmpty() && random.nextInt(meanDelaySteps) == 0) {
            apply(proposals.remove(random.nextInt(proposals.size())));
        }
        if (!proposals.isEmpty() && random.nextInt(100) == 0) {
            Proposal late = proposals.get(random.nextInt(proposals.size()));
            late.outcome.completeExceptionally(new TimeoutException());
            if (random.nextBoolean()) {
                proposals.remove(late);
            }
        }
        executor.advanceMillis(10);
    }

    private void request(Attempt attempt) {
        SimulatedNode node = attempt.replica.node;
        ConditionalDeleter deleter = new ConditionalDeleter(
                attempt.driver,
                executor,
                () -> cluster.metadata.image(Math.max(node.applied, attempt.outcomeImage)),
                (command, author) -> propose(attempt, command));
        node.inBatch(() -> deleter.deleteIf(attempt.request, Long.MAX_VALUE));
    }

    private CompletableFuture<Outcome> propose(Attempt attempt, ClusterCommand command) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        if (attempt.isRunning()) {
            cluster.trace(() -> "node " + attempt.replica.node.number + " proposes " + command);
            proposals.add(new Proposal(attempt, command, outcome));
        }
        return outcome;
    }

    private void apply(Proposal proposal) {
        ClusterImage before = cluster.metadata.newest();
        Outcome outcome =
                before.apply(cluster.metadata.last() + 1, proposal.command).outcome();
        if (outcome.isRefused()) {
            cluster.coverage.staleDeletions++;
        } else {
            onDeleting(proposal.attempt, SimulatedMetadata.replicas(before, SimulatedCluster.QUEUE));
            cluster.apply(proposal.command);
            cluster.metadata.command(cluster.declare());
        }
        if (proposal.outcome.complete(outcome)) {
            proposal.attempt.outcomeImage = cluster.metadata.last();
        }
    }

    private void onDeleting(Attempt attempt, ReplicaSet placement) {
        cluster.coverage.checkedDeletions++;
        if (placement.epoch() != attempt.driver.core().epoch()) {
            throw new Violation("I22 the queue is deleted after the check of an earlier leader");
        }
        SimulatedReplica leader = attempt.replica;
        if (attempt.request.ifUnused() && attempt.isRunning()) {
            leader.node.inBatch(() -> {
                if (!leader.queue.statistics().consumers().isEmpty()) {
                    throw new Violation("I22 the queue is deleted as unused, and has a consumer");
                }
            });
        }
        // The leader goes on until it learns of the deletion, so its confirms may still arrive.
        finalChecks.add(() -> cluster.ledger(placement.incarnation()).checkDeleted(leader.state, placement));
    }

    /** Gives every proposal its outcome. No leader may stay fenced after that, or the cluster would not come to rest. */
    void finish() {
        do {
            while (!proposals.isEmpty()) {
                apply(proposals.remove(0));
            }
            executor.advanceMillis(10_000);
        } while (!proposals.isEmpty());
    }

    void check() {
        finalChecks.forEach(Runnable::run);
    }
}
