package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.model.definition.HaMode;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.SafetyView;
import io.leveret.model.view.Verdict;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InternalState;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.Seams;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.DepartureForecast;
import io.leveret.node.cluster.safety.DepartureForecast.Departure;
import io.leveret.node.cluster.safety.DrainForecast;
import io.leveret.node.cluster.safety.PolicyForecast;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.QueueSafetyClassifier;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A random policy and random faults leave a queue in some state. The test then asks what another policy, a drain and the
 * departure of some nodes would do. It does each, and compares. In the end a consumer takes what the queue still has.
 */
class ForecastSimulationTest {
    private static final Seeds SEEDS = new Seeds(ForecastSimulationTest.class, "sim", 600);

    @Test
    void noForecastIsMoreHopefulThanWhatHappens() {
        Map<String, Long> outcomes = SEEDS.all().stream()
                .flatMap(seed -> SEEDS
                        .run(seed, each -> new Round(each).withHolderRelease().run())
                        .stream())
                .collect(Collectors.groupingBy(each -> each, TreeMap::new, Collectors.counting()));
        outcomes.forEach((outcome, count) -> System.out.println(count + "\t" + outcome));
        if (!SEEDS.isTraced()) {
            assertThat(outcomes)
                    .containsKeys(
                            "policy: stays unsynchronised",
                            "policy: in sync",
                            "policy: gains a zone",
                            "zone: survived",
                            "zone: warned, and harmed",
                            "drain: moves",
                            "drain: stays",
                            "INCOMPLETE: messages are missing",
                            "count: exact",
                            "FAILS_OVER: all messages",
                            "NACKS: all messages",
                            "STOPS: no leader");
        }
    }

    /** A deposed leader begins a cut, applies a stale placement that lists it as in sync, and is then promoted. */
    @Test
    void stalePlacementDoesNotHideDuplicates() {
        Round round = new Round(1_470_032_182L);
        round.run();
        Scenario.INHERITED_DUPLICATE.assertOccurred(round.cluster.coverage());
    }

    private static final class Round {
        private final SimulatedCluster cluster;
        private final SimulatedPolicies policies;
        private final Random zoneRandom;
        private final List<String> outcomes = new ArrayList<>();

        Round(long seed) {
            cluster =
                    new SimulatedCluster(seed, new Seams(List.of()), SEEDS.isTraced(), SimulatedCluster.Role.FORECAST);
            policies = new SimulatedPolicies(cluster);
            zoneRandom = new Random(seed * 0x9E3779B97F4A7C15L + 47);
        }

        Round withHolderRelease() {
            cluster.withHolderRelease();
            return this;
        }

        List<String> run() {
            cluster.build();
            if (zoneRandom.nextBoolean()) {
                announceZones();
            }
            policies.apply(policies.random());
            for (int step = cluster.random.nextInt(1_000); step > 0; step--) {
                cluster.faultyStep();
            }
            policies.settle();
            if (isLed() && cluster.random.nextInt(3) != 0) {
                changePolicy();
            }
            if (isLed() && cluster.random.nextInt(4) == 0) {
                drainLeader();
            }
            if (isLed()) {
                takeNodesAway();
            }
            return outcomes;
        }

        private void announceZones() {
            int zones = 2 + zoneRandom.nextInt(2);
            for (SimulatedNode each : cluster.nodes) {
                cluster.apply(new ClusterCommand.Define(new DefinitionChange.SetRelease(
                        each.name.value(),
                        new InternalState.Release("1", 1, List.of(), "z" + zoneRandom.nextInt(zones)))));
            }
        }

        private long zonesOf(List<NodeName> nodes) {
            return nodes.stream()
                    .filter(image()::isLive)
                    .map(image()::zone)
                    .distinct()
                    .count();
        }

        private ClusterImage image() {
            return cluster.metadata.newest();
        }

        private @Nullable QueuePlacement queue() {
            return image().placement(SimulatedCluster.QUEUE);
        }

        private boolean isLed() {
            return queue() != null && queue().leader() != null;
        }

        private boolean isNacking() {
            return queue().inSync().size() < cluster.settings().minInSync();
        }

        private Set<MessageId> backlog() {
            Set<MessageId> ids = new HashSet<>();
            cluster.leadingReplica().state.queue().live().forEach(entry -> ids.add(entry.id()));
            return ids;
        }

        private void changePolicy() {
            ClusterCommand change = policies.random();
            ClusterImage next = image().apply(image().index() + 1, change).image();
            Set<MessageId> backlog = backlog();
            boolean wasNacking = isNacking();
            long zonesBefore = zonesOf(queue().nodes());
            PolicyForecast preview = PolicyForecast.of(
                    new SafetyAnalysis(image()).conditionOf(queue()),
                    new SafetyAnalysis(next).conditionOf(queue()),
                    backlog.isEmpty());

            policies.apply(change);
            boolean isNackingAtOnce = isNacking() && !backlog.isEmpty();
            policies.settle();

            assertThat(backlog()).as("a policy takes no messages").containsAll(backlog);
            // An incomplete queue keeps its surplus mirrors for now, so there the warning may come early.
            if (!wasNacking && (queue().abandoned().isEmpty() || !preview.startsNacking())) {
                assertThat(preview.startsNacking()).as("begins to nack").isEqualTo(isNackingAtOnce || isNacking());
            }
            if (!preview.staysUnsynchronised()) {
                assertReaches(
                        queue().inSync(),
                        preview.target().stream().filter(image()::isLive).toList());
                assertThat(queue().leader()).isEqualTo(preview.target().get(0));
            }
            assertReaches(queue().nodes(), preview.target());
            if (!preview.staysUnsynchronised() && queue().nodes().stream().allMatch(image()::isLive)) {
                assertThat(queue().nodes()).as("no surplus replica stays").hasSameSizeAs(preview.target());
            }
            if (zonesOf(queue().nodes()) > zonesBefore) {
                outcomes.add("policy: gains a zone");
            }
            outcomes.add(
                    !preview.staysUnsynchronised()
                            ? "policy: in sync"
                            : new SafetyAnalysis(image()).conditionOf(queue()).hasUnsynchronisedMirror()
                                    ? "policy: stays unsynchronised"
                                    : "policy: in sync, despite a warning");
        }

        /** With {@code exactly}, the mirror that is synchronised first stays, whichever it is. */
        private void assertReaches(List<NodeName> nodes, List<NodeName> target) {
            assertThat(nodes).hasSizeGreaterThanOrEqualTo(target.size());
            assertThat(zonesOf(nodes)).as("zones").isGreaterThanOrEqualTo(zonesOf(target));
            if (policies.policy() == null || policies.policy().mode() != HaMode.EXACTLY) {
                assertThat(nodes).containsAll(target);
            }
        }

        private void drainLeader() {
            NodeName leader = queue().leader();
            DrainForecast forecast = DrainForecast.of(image(), leader, false);
            cluster.apply(new ClusterCommand.SetDraining(leader, true));
            policies.settle();
            assertThat(forecast.unmovableQueues()).hasSize(queue().isLedBy(leader) ? 1 : 0);
            outcomes.add(forecast.unmovableQueues().isEmpty() ? "drain: moves" : "drain: stays");
        }

        private void takeNodesAway() {
            QueuePlacement before = queue();
            QueueCondition condition = new SafetyAnalysis(image()).conditionOf(before);
            Set<MessageId> backlog = backlog();
            String zone = zoneRandom.nextBoolean() ? image().zone(before.leader()) : null;
            List<SimulatedNode> going = new ArrayList<>(cluster.nodes.stream()
                    .filter(each -> each.isAlive
                            && (zone == null
                                    ? cluster.random.nextInt(4) < (before.isLedBy(each.name) ? 3 : 1)
                                    : zone.equals(image().zone(each.name))))
                    .toList());
            List<NodeName> names = going.stream().map(each -> each.name).toList();
            Departure departure = cluster.random.nextInt(3) == 0 ? Departure.STOP : Departure.LOSS;
            DepartureForecast forecast = new DepartureForecast(image(), departure, names);
            Effect predicted = forecast.effectOn(condition);
            boolean isCritical = !forecast.mirrorCriticalQueues().isEmpty();
            SafetyView verdict = new QueueSafetyClassifier(
                            image(),
                            Connectivity.FULLY_CONNECTED,
                            image().nodes().keySet(),
                            true)
                    .classify(condition, QueueSafetyClassifier.LeaderState.SERVING);
            if (before.inSync().equals(before.nodes()) && !names.containsAll(before.nodes())) {
                assertThat(predicted).as("with all mirrors in sync").isIn(Effect.NONE, Effect.FAILS_OVER, Effect.NACKS);
                assertThat(isCritical).isFalse();
            }

            // The cluster may notice the nodes in any order.
            Collections.shuffle(going, cluster.random);
            for (SimulatedNode each : going) {
                each.crash();
                cluster.apply(
                        departure == Departure.STOP
                                ? new ClusterCommand.NodeLeaving(each.name, each.boot)
                                : new ClusterCommand.NodeDown(each.name, each.boot));
            }
            boolean isLed = isLed();
            Effect happened = !isLed ? (queue() == null ? Effect.DELETED : Effect.STOPS) : afterFailover(backlog);
            assertThat(predicted).isLessThanOrEqualTo(happened);
            if (names.size() == 1 && verdict.knownReason().verdict() == Verdict.SAFE) {
                assertThat(happened).as("the verdict was safe").isEqualTo(Effect.NONE);
            }
            if (zone != null && departure == Departure.LOSS) {
                compareZoneVerdict(verdict.knownReason(), happened);
            }
            if (happened.compareTo(Effect.STOPS) <= 0 && before.replicas().size() > 1) {
                assertThat(isCritical).as("the health check").isTrue();
            }
            outcomes.add(predicted + ": "
                    + (!isLed ? "no leader" : happened == Effect.INCOMPLETE ? "messages are missing" : "all messages"));
        }

        private void compareZoneVerdict(SafetyReason reason, Effect happened) {
            if (reason == SafetyReason.MIRRORED) {
                assertThat(happened).as("the verdict was safe").isEqualTo(Effect.NONE);
            } else if (reason == SafetyReason.MAJORITY_IN_ZONE || reason == SafetyReason.QUORUM_IN_ZONE) {
                assertThat(happened).as("another zone had a copy").isIn(Effect.NONE, Effect.NACKS);
            }
            outcomes.add(happened.isHarmful() ? "zone: warned, and harmed" : "zone: survived");
        }

        /** {@code NONE} if the queue goes on with all messages, whoever leads it. */
        private Effect afterFailover(Set<MessageId> backlog) {
            boolean isNacking = isNacking();
            policies.settle();
            long estimate = cluster.leadingReplica().state.missingCount();
            Set<MessageId> missing = new HashSet<>(backlog);
            missing.removeAll(cluster.consumeAll());
            if (missing.isEmpty()) {
                return isNacking ? Effect.NACKS : Effect.NONE;
            }
            assertThat(new SafetyAnalysis(image()).incompleteQueuesByNode()).isNotEmpty();
            outcomes.add("count: "
                    + (estimate == 0
                            ? "unknown"
                            : estimate == missing.size()
                                    ? "exact"
                                    : estimate > missing.size() ? "too high" : "too low"));
            return Effect.INCOMPLETE;
        }
    }
}
