package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.control.WhatIf;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.SafetyReason;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.DepartureForecast;
import io.leveret.node.cluster.safety.DepartureForecast.Departure;
import io.leveret.node.cluster.safety.QueueSafetyClassifier;
import io.leveret.node.cluster.safety.QueueSafetyClassifier.LeaderState;
import io.leveret.node.cluster.safety.QuorumRisk;
import io.leveret.node.cluster.safety.ReadinessRule;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Forecasts, verdicts and readiness with broken links and silent nodes. */
class ConnectivityTest {
    private final Scenario s = new Scenario();

    @BeforeEach
    void start() {
        s.up("a", 1);
        s.up("b", 1);
        s.policy(Map.of("ha-mode", "all", "ha-sync-mode", "automatic"));
    }

    @Test
    void theNodeBetweenTwoPartitionedNodesCannotBeSpared() {
        s.up("c", 1);
        mirrored("q", "a", "b", "c");

        WhatIf forecast = stop(broken("ca"), "b");

        assertThat(forecast.isSafe()).isFalse();
        assertThat(forecast.hasMajority()).isFalse();
        assertThat(forecast.networkProblems()).singleElement().asString().startsWith("a and c are running, but");
        QuorumRisk risk = QuorumRisk.ofStop(n("b"), voters(), s.image, broken("ac"));
        assertThat(risk).isNotNull();
        assertThat(risk.isPermanent())
                .as("await_online_quorum_plus_one gives up")
                .isFalse();
    }

    @Test
    void eitherEndOfABrokenLinkCanBeStopped() {
        s.up("c", 1);
        mirrored("q", "a", "b", "c");

        for (String end : List.of("a", "c")) {
            assertThat(stop(broken("ac"), end).isSafe()).isTrue();
            assertThat(QuorumRisk.ofStop(n(end), voters(), s.image, broken("ac")))
                    .isNull();
        }
    }

    @Test
    void aMirrorBehindABrokenLinkDoesNotCountAsSynchronised() {
        s.up("c", 1);
        mirrored("q", "a", "c");

        assertThat(stop(Connectivity.FULLY_CONNECTED, "a").isSafe()).isTrue();
        assertThat(stop(broken("ac"), "a").isSafe()).isFalse();
        assertThat(new DepartureForecast(s.image, broken("ac"), Departure.STOP, List.of(n("a"))).mirrorCriticalQueues())
                .hasSize(1);
    }

    @Test
    void aBrokenLinkAmongTheRemainingNodesIsUnsafeEvenWithAMajority() {
        Stream.of("c", "d", "e").forEach(node -> s.up(node, 1));
        mirrored("q", "a", "b");

        WhatIf forecast = stop(broken("cd"), "e");

        assertThat(forecast.hasMajority()).isTrue();
        assertThat(forecast.isSafe()).isFalse();
    }

    @Test
    void aBrokenLinkToAWitnessBlocksNoClientButCostsItsVote() {
        startWitness();
        mirrored("q", "a", "b");

        assertThat(reason("q", broken("aw"))).isEqualTo(SafetyReason.LINK_BROKEN);
        assertThat(stop(broken("aw"), "b").hasMajority()).isFalse();
        assertThat(stop(broken("aw"), "a").isSafe()).isTrue();
    }

    @Test
    void noQueueIsSafeWhileALinkIsBroken() {
        s.up("c", 1);
        mirrored("atEnd", "a", "b", "c");
        mirrored("between", "b", "a", "c");

        assertThat(reason("atEnd", broken("ac"))).isEqualTo(SafetyReason.LEADER_UNREACHABLE);
        assertThat(reason("between", broken("ac"))).isEqualTo(SafetyReason.LINK_BROKEN);
    }

    @Test
    void aSilentNodeIsUnknownRatherThanPartitioned() {
        s.up("c", 1);
        mirrored("q", "a", "b");
        mirrored("onSilent", "a", "c");
        Connectivity silent = Connectivity.of(broken("ac", "bc").brokenLinks(), List.of(n("c")));

        assertThat(silent.partitionedFrom(n("a"))).isEmpty();
        assertThat(reason("q", silent)).isEqualTo(SafetyReason.NODE_SILENT);
        assertThat(reason("onSilent", silent)).isEqualTo(SafetyReason.MIRROR_SILENT);
        assertThat(stop(silent, "b").isSafe()).isFalse();
        assertThat(stop(silent, "b").networkProblems())
                .singleElement()
                .asString()
                .startsWith("c does not respond");
        assertThat(stop(silent, "c").isSafe()).isTrue();
    }

    @Test
    void aNodeBecomesUnreadyWhenItsClientsAreAffectedAndStaysSoWhenTheyLeave() {
        s.up("c", 1);
        mirrored("q", "a", "b", "c");
        ReadinessRule rule = new ReadinessRule();

        assertThat(isReady(rule, "c", broken("ac"), false)).isTrue();
        assertThat(isReady(rule, "c", broken("ac"), true)).isFalse();
        assertThat(isReady(rule, "c", broken("ac"), false)).isFalse();
        assertThat(isReady(rule, "c", Connectivity.FULLY_CONNECTED, false)).isTrue();
    }

    @Test
    void aNodeStaysReadyIfNoBetterNodeAcceptsClients() {
        s.up("c", 1);
        mirrored("onA", "a", "b");
        mirrored("onC", "c", "b");
        ReadinessRule rule = new ReadinessRule();
        assertThat(isReady(rule, "c", broken("ac"), true)).isFalse();

        s.apply(new ClusterCommand.SetDraining(n("b"), true));

        assertThat(isReady(rule, "c", broken("ac"), true)).isTrue();
    }

    @Test
    void aWitnessIsNoAlternative() {
        startWitness();
        mirrored("onA", "a", "b");
        mirrored("onB", "b", "a");

        assertThat(isReady(new ReadinessRule(), "a", broken("ab"), true)).isTrue();
        assertThat(isReady(new ReadinessRule(), "b", broken("ab"), true)).isTrue();
    }

    @Test
    void someNodeIsReadyWhicheverLinksAreBroken() {
        List<String> nodes = List.of("a", "b", "c", "d");
        s.up("c", 1);
        s.up("d", 1);
        List<String> pairs = List.of("ab", "ac", "ad", "bc", "bd", "cd");
        List<ReadinessRule> rules =
                Stream.generate(ReadinessRule::new).limit(nodes.size()).toList();
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            s.declare("q" + round, true, nodes.get(random.nextInt(nodes.size())));
            Connectivity links =
                    broken(pairs.stream().filter(pair -> random.nextBoolean()).toArray(String[]::new));
            List<Boolean> ready = new ArrayList<>();
            for (int i = 0; i < nodes.size(); i++) {
                ready.add(isReady(rules.get(i), nodes.get(i), links, true));
            }
            assertThat(ready).as("%s", links).contains(true);
        }
    }

    private void startWitness() {
        s.apply(new ClusterCommand.NodeUp(n("w"), 1, new UUID(1, 1), NodeRole.WITNESS, Set.of()));
    }

    private void mirrored(String queue, String leader, String... mirrors) {
        s.declare(queue, true, leader);
        for (String mirror : mirrors) {
            s.add(queue, mirror);
            s.join(queue, mirror);
        }
    }

    /** @param pairs the one-letter names of both ends */
    private static Connectivity broken(String... pairs) {
        return Connectivity.of(
                Stream.of(pairs)
                        .map(pair -> BrokenLink.between(pair.substring(0, 1), pair.substring(1), BrokenLink.LINK_DOWN))
                        .toList(),
                List.of());
    }

    private Set<NodeName> voters() {
        return s.image.nodes().keySet();
    }

    private WhatIf stop(Connectivity links, String node) {
        return new DepartureForecast(s.image, links, Departure.STOP, List.of(n(node))).report(voters());
    }

    private SafetyReason reason(String queue, Connectivity links) {
        return new QueueSafetyClassifier(s.image, links, voters(), true)
                .classify(new SafetyAnalysis(s.image).conditionOf(s.queue(queue)), LeaderState.SERVING)
                .knownReason();
    }

    private boolean isReady(ReadinessRule rule, String node, Connectivity links, boolean areClientsAffected) {
        rule.update(n(node), s.image, links, voters(), areClientsAffected);
        return rule.alternative() == null;
    }
}
