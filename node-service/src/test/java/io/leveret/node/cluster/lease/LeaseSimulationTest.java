package io.leveret.node.cluster.lease;

import static io.leveret.node.cluster.lease.SimulatedLeases.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.cluster.lease.LeaseContext.PeerState;
import io.leveret.node.cluster.lease.SimulatedLeases.Node;
import io.leveret.node.simulation.Seeds;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks invariant I15 under random cuts, stalls, restarts, clock drift and wrong verdicts about nodes. */
class LeaseSimulationTest {
    private static final Seeds SEEDS = new Seeds(LeaseSimulationTest.class, "lease", 60);
    private static final int STEPS = 80;

    @Test
    void noNodeRoutesWithoutAnAcknowledgedChange() {
        long acknowledged = SEEDS.all().stream()
                .mapToLong(seed -> SEEDS.run(seed, each -> simulate(each, 0.98)))
                .sum();
        assertThat(acknowledged).as("changes acknowledged during faults").isPositive();
    }

    @Test
    void theSimulationNoticesAClockThatBreaksTheAssumedDrift() {
        assertThatThrownBy(() -> LongStream.rangeClosed(1, 100).forEach(seed -> simulate(seed, 0.5)))
                .hasMessageContaining("routes with version");
    }

    private static long simulate(long seed, double slowestClock) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        SimulatedLeases cluster = new SimulatedLeases(seed, 2 + random.nextInt(4));
        cluster.nodes.forEach(node -> node.clockRate = random.nextBoolean() ? slowestClock : 1.02);
        cluster.nodes.get(0).isWitness = cluster.nodes.size() > 2 && random.nextInt(4) == 0;
        cluster.maxLatencyMillis = random.nextInt(4) == 0 ? 400 : 2;
        cluster.startAll();
        for (int step = 0; step < STEPS; step++) {
            act(cluster, random);
            cluster.advance(random.nextInt(5) == 0 ? random.nextInt(2_500) : random.nextInt(100));
        }
        long acknowledged = cluster.acknowledged;

        cluster.heal();
        cluster.maxLatencyMillis = 2;
        cluster.nodes.stream().filter(node -> node.process == null).forEach(Node::start);
        // A round whose request was lost with a process ends at its timeout, by its own node's clock.
        cluster.advance((long) Math.ceil(SimulatedLeases.BARRIER_TIMEOUT_MILLIS / slowestClock));
        for (Node node : cluster.nodes) {
            assertThat(node.process.lease.isValid())
                    .as("lease of %s after the faults", node.name)
                    .isTrue();
            CompletionStage<?> declared = node.declare();
            assertThat(cluster.millisUntil(declared)).isBetween(0L, 200L);
            assertThat(declared).isCompleted();
        }
        return acknowledged;
    }

    private static void act(SimulatedLeases cluster, Random random) {
        Node node = cluster.nodes.get(random.nextInt(cluster.nodes.size()));
        Node other = cluster.nodes.get(random.nextInt(cluster.nodes.size()));
        if (node.process == null) {
            node.start();
            return;
        }
        switch (random.nextInt(17)) {
            case 0 -> cluster.isolate(node);
            case 1 -> cluster.cuts.add(List.of(node, other));
            case 2 -> node.isRaftCut = true;
            case 3 -> node.stalledUntil = cluster.now() + random.nextInt(6_000) * MILLISECOND;
            case 4 -> node.state = PeerState.DOWN;
            case 5 -> node.kill(PeerState.values()[random.nextInt(PeerState.values().length)]);
            case 6 -> node.start();
            case 7, 8 -> cluster.heal();
            case 9 -> node.redeclare();
            case 10 -> cluster.cutLinks(node);
            default -> node.declare();
        }
    }
}
