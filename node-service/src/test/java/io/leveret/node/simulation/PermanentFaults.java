package io.leveret.node.simulation;

import io.leveret.model.NodeName;
import io.leveret.model.view.SafetyReason;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.AtRiskQueue;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.QueueSafetyClassifier;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The liveness mode of a {@link SimulatedCluster}. At a random point, a minority of the nodes is lost for the rest of
 * the run, and all other faults end. If the {@link AvailabilityModel} finds enough on the survivors, the queue must
 * confirm and deliver again without an operator, and its verdict must be true. In the end the lost nodes return, so that
 * the run can check the usual invariants.
 */
final class PermanentFaults {
    private static final int MAX_FAULTY_STEPS = 800;
    private static final int MAX_STEPS = 60_000;
    /** After this, a queue that need not serve and has no leader is not expected to get one. */
    private static final int ELECTION_STEPS = 3_000;

    private static final int STEPS_PER_CHECK = 10;

    /** What strikes the whole cluster just before the minority is lost. */
    private enum Outage {
        NONE,
        POWER_CUT,
        ORDERED_STOP
    }

    private final SimulatedCluster cluster;
    private final AvailabilityModel model;
    private final SimulatedPolicies controller;
    private final Random random;
    private final List<SimulatedNode> lost = new ArrayList<>();
    private final List<SimulatedNode> survivors = new ArrayList<>();
    private int steps;

    PermanentFaults(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.model = cluster.availability;
        this.controller = new SimulatedPolicies(cluster);
        this.random = cluster.random;
    }

    /** Runs the schedule, and returns a description of its outcome. */
    String run() {
        cluster.build();
        for (int step = random.nextInt(MAX_FAULTY_STEPS); step > 0; step--) {
            cluster.faultyStep();
        }
        loseMinority();
        String outcome;
        if (await(this::isLedBySurvivor)) {
            expectServing();
            outcome = "serves, " + checkVerdict();
        } else {
            expect(model.reasonToServe(names(survivors)) == null, "no leader");
            expect(verdict() == SafetyReason.NO_LEADER, "a leaderless queue has the verdict " + verdict());
            outcome = "waits for a lost node";
        }
        cluster.trace(() -> "RETURN of " + names(lost));
        cluster.rest();
        return (cluster.isQuorum ? "quorum " : cluster.isUncleanAllowed ? "always " : "when-synced ") + outcome;
    }

    private void loseMinority() {
        List<SimulatedNode> nodes = new ArrayList<>(cluster.nodes);
        Collections.shuffle(nodes, random);
        Outage outage = Outage.values()[random.nextInt(Outage.values().length)];
        cluster.trace(() -> "OUTAGE " + outage);
        for (SimulatedNode each : nodes) {
            if (each.isAlive && outage == Outage.ORDERED_STOP) {
                each.syncAll();
                cluster.apply(new ClusterCommand.NodeLeaving(each.name, each.boot));
                each.crash();
                for (int step = random.nextInt(50); step > 0; step--) {
                    cluster.step();
                }
            } else if (each.isAlive && outage == Outage.POWER_CUT) {
                each.crash();
            }
        }
        Collections.shuffle(nodes, random);
        int lostCount = 1 + random.nextInt((nodes.size() - 1) / 2);
        lost.addAll(nodes.subList(0, lostCount));
        survivors.addAll(nodes.subList(lostCount, nodes.size()));
        cluster.trace(() -> "LOST " + names(lost));
        cluster.endFaults();
        cluster.network.endSlowdown();
        for (SimulatedNode each : lost) {
            if (each.isAlive && random.nextBoolean()) {
                each.crash();
            }
            each.isCutOff = true;
            for (SimulatedNode other : nodes) {
                cluster.network.block(each.index(), other.index());
                cluster.network.block(other.index(), each.index());
            }
        }
    }

    /** Runs until the condition holds. Returns false if time is up, or if there is nothing to wait for. */
    private boolean await(BooleanSupplier condition) {
        while (steps < MAX_STEPS) {
            for (int step = 0; step < STEPS_PER_CHECK; step++, steps++) {
                cluster.step();
            }
            runInfrastructure();
            if (condition.getAsBoolean()) {
                return true;
            } else if (steps > ELECTION_STEPS
                    && isSettled()
                    && queue().leader() == null
                    && model.reasonToServe(names(survivors)) == null) {
                return false;
            }
        }
        return false;
    }

    /** Restarts survivors, detects failures and places replicas, in any order. Clients keep consuming. */
    private void runInfrastructure() {
        SimulatedNode node = cluster.nodes.get(random.nextInt(cluster.nodes.size()));
        ClusterNode recorded = image().node(node.name);
        boolean isGone = lost.contains(node) || !node.isAlive || recorded.boot() < node.boot;
        if (isGone && recorded.isLive() && random.nextInt(6) == 0) {
            cluster.metadata.command(new ClusterCommand.NodeDown(node.name, recorded.boot()));
        } else if (lost.contains(node) && !recorded.isLive()) {
            // A link ends when its peer is recorded as down.
            survivors.forEach(each -> cluster.network.reset(each.index(), node.index()));
        } else if (survivors.contains(node) && !node.isAlive && random.nextBoolean()) {
            node.corrupt = Set.of();
            node.start();
        } else if (survivors.contains(node) && node.isAlive) {
            node.inBatch(() -> node.client().consume(cluster.now()));
        }
        if (steps % (10 * STEPS_PER_CHECK) == 0) {
            ClusterCommand next = queue() == null ? cluster.declare() : controller.nextStep();
            if (next != null) {
                cluster.metadata.command(next);
            }
        }
    }

    /** Whether the metadata has the survivors' processes as live and no others, and no fault is on its way into it. */
    private boolean isSettled() {
        return queue() != null
                && !cluster.metadata.isBusy()
                && lost.stream().noneMatch(each -> image().isLive(each.name))
                && survivors.stream().allMatch(each -> each.isReady && each.applied == cluster.metadata.last());
    }

    private boolean isLedBySurvivor() {
        return isSettled() && queue().leader() != null && queue().isOpened();
    }

    private void expectServing() {
        BooleanSupplier isAnswered =
                () -> survivors.stream().allMatch(each -> each.client().unanswered() == 0);
        expect(await(isAnswered), "publishes get no result");
        Ledger ledger = cluster.ledger(queue().incarnation());
        Set<PublishId> earlier = ledger.accepted();
        BooleanSupplier isServed = () -> {
            SimulatedNode publisher = survivors.get(random.nextInt(survivors.size()));
            // Consumers must outpace the probes, because a mirror in manual sync mode joins only when the backlog is
            // gone.
            if (isAnswered.getAsBoolean() && random.nextInt(20) == 0) {
                publisher.inBatch(() -> publisher.client().publish(cluster.now()));
            }
            return ledger.isAnyConfirmedAndDelivered(
                    publish -> !earlier.contains(publish) && survivors.contains(cluster.node(publish.node())));
        };
        expect(await(isServed), "no new message is confirmed and delivered");
        expect(
                await(() -> isLedBySurvivor()
                        && queue().inSync().containsAll(names(survivors))
                        && cluster.leadingReplica().leader.isQuiescent()),
                "the survivors do not get in sync");
    }

    private SafetyReason checkVerdict() {
        SafetyReason verdict = verdict();
        expect(
                verdict != SafetyReason.NO_LEADER && verdict != SafetyReason.TOO_FEW_IN_SYNC,
                "a serving queue has the verdict " + verdict);
        boolean isLossAnnounced = lost.stream()
                .anyMatch(each -> !AtRiskQueue.of(image(), each.name).isEmpty());
        expect(isLossAnnounced == (verdict == SafetyReason.MESSAGES_AWAY), "forgetting disagrees with " + verdict);
        if (isLossAnnounced) {
            expect(model.mayLackMessages(), "a loss is announced that is none");
        } else {
            cluster.ledger(queue().incarnation())
                    .checkPersistent(
                            cluster.leadingReplica().state,
                            SimulatedMetadata.replicas(image(), SimulatedCluster.QUEUE));
        }
        return verdict;
    }

    private SafetyReason verdict() {
        return new QueueSafetyClassifier(
                        image(), Connectivity.FULLY_CONNECTED, image().nodes().keySet(), true)
                .classify(new SafetyAnalysis(image()).conditionOf(queue()), QueueSafetyClassifier.LeaderState.SERVING)
                .knownReason();
    }

    private void expect(boolean condition, String failure) {
        if (!condition) {
            throw new Violation("I21 " + failure + " without " + names(lost) + ". The survivors have "
                    + model.reasonToServe(names(survivors)) + ": " + queue());
        }
    }

    private ClusterImage image() {
        return cluster.metadata.newest();
    }

    private @Nullable QueuePlacement queue() {
        return image().placement(SimulatedCluster.QUEUE);
    }

    private static List<NodeName> names(List<SimulatedNode> nodes) {
        return nodes.stream().map(each -> each.name).toList();
    }
}
