package io.leveret.node.simulation;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.InternalState;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.placement.UnresponsiveNodeDetector;
import io.leveret.node.cluster.replication.core.MirrorEviction;
import io.leveret.node.cluster.replication.core.MirrorNodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rules that evict a lagging mirror and replace a silent leader in a {@link SimulatedCluster}. It draws its own random
 * numbers, so that the schedules of runs without it stay as they are.
 */
final class SimulatedEvictions {
    private static final int STEPS_PER_CHECK = 3;
    private static final int STEPS_PER_SILENCE_CHECK = 20;

    private final SimulatedCluster cluster;
    private final Random random;
    private final UnresponsiveNodeDetector silence = new UnresponsiveNodeDetector(Duration.ofSeconds(1));
    private final Map<List<Long>, MirrorEviction> byProcess = new HashMap<>();
    /** By node number; a node without an entry has no zone. */
    private final Map<Integer, String> zones = new HashMap<>();

    private long steps;

    SimulatedEvictions(SimulatedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Half of the runs spread the nodes over two zones, and leave some without one. */
    void announceZones() {
        if (random.nextBoolean()) {
            return;
        }
        cluster.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.ZONE_AWARE_EVICTION.flag())));
        for (SimulatedNode each : cluster.nodes) {
            if (random.nextInt(8) != 0) {
                zones.put(each.number, random.nextBoolean() ? "east" : "west");
                cluster.apply(new ClusterCommand.Define(new DefinitionChange.SetRelease(
                        each.name.value(), new InternalState.Release("1", 1, List.of(), zones.get(each.number)))));
            }
        }
    }

    /** A node without a zone counts as a zone of its own. */
    private long zonesInSync(QueuePlacement queue) {
        ClusterImage image = cluster.metadata.newest();
        return queue.inSync().stream()
                .map(each -> Objects.requireNonNullElse(image.zone(each), each.value()))
                .distinct()
                .count();
    }

    MirrorEviction of(SimulatedNode node) {
        return byProcess.computeIfAbsent(
                List.of((long) node.number, node.boot),
                process -> new MirrorEviction(18 * SimulatedCluster.STEP_NANOS, new Links(node), cluster::now));
    }

    private final class Links implements MirrorNodes {
        private final SimulatedNode self;
        private final Map<Integer, Long> reads = new HashMap<>();

        Links(SimulatedNode self) {
            this.self = self;
        }

        @Override
        public LinkSample probe(int number) {
            SimulatedNode peer = cluster.node(number);
            boolean responds =
                    peer.isAlive && cluster.network.isOpen(self.index(), peer.index()) && random.nextInt(3) != 0;
            return new LinkSample(peer.boot, reads.merge(number, responds ? 1L : 0L, Long::sum), steps, 0, false);
        }

        @Override
        public boolean sharesZone(int number) {
            return zones.containsKey(number) && zones.get(number).equals(zones.get(self.number));
        }

        @Override
        public void proposeEviction(int number, long boot, boolean isSilent) {
            if (!self.isCutOff) {
                cluster.metadata.propose(new ClusterCommand.Evict(cluster.name(number), boot, self.name));
            }
        }
    }

    void step() {
        if (++steps % STEPS_PER_CHECK == 0) {
            for (SimulatedNode each : cluster.nodes) {
                if (each.replica != null && each.replica.leader != null) {
                    each.replica.leader.checkLag();
                }
            }
        }
        if (steps % STEPS_PER_SILENCE_CHECK == 0) {
            Map<NodeName, Long> silent = new TreeMap<>();
            cluster.nodes.stream()
                    .filter(each -> !each.isAlive || each.isCutOff)
                    .forEach(each -> silent.put(each.name, 0L));
            for (NodeName each : silence.check(silent, silent.size(), cluster.nodes.size())) {
                ClusterNode recorded = cluster.metadata.newest().node(each);
                if (recorded != null) {
                    cluster.metadata.propose(new ClusterCommand.TakeOver(each, recorded.boot()));
                }
            }
        }
    }

    /** A command has taken effect. */
    void applied(
            ClusterCommand command,
            @Nullable QueuePlacement before,
            @Nullable QueuePlacement after,
            List<Promotion> promotions) {
        if (command instanceof ClusterCommand.Evict) {
            cluster.coverage.evictions++;
            if (after == null || after.inSync().size() < 2 || !promotions.isEmpty()) {
                throw new Violation("I14 an eviction leaves " + after);
            }
            if (zonesInSync(after) < Math.min(2, zonesInSync(before))) {
                throw new Violation("I14 an eviction leaves one zone: " + after);
            }
        } else if (command instanceof ClusterCommand.TakeOver) {
            cluster.coverage.takeOvers++;
            if (after == null || promotions.size() != 1 || promotions.get(0).kind() != Promotion.Kind.CLEAN) {
                throw new Violation("I14 a takeover causes " + promotions);
            }
            if (cluster.recordedInSyncMin() > 1 && zonesInSync(after) < Math.min(2, zonesInSync(before))) {
                throw new Violation("I14 a takeover leaves one zone: " + after);
            }
        }
    }
}
