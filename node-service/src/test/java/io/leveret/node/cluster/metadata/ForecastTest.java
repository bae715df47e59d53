package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.SafetyReason;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InternalState;
import io.leveret.node.cluster.safety.Connectivity;
import io.leveret.node.cluster.safety.DepartureForecast;
import io.leveret.node.cluster.safety.DepartureForecast.Departure;
import io.leveret.node.cluster.safety.DrainForecast;
import io.leveret.node.cluster.safety.PolicyForecast;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.QueueSafetyClassifier;
import io.leveret.node.cluster.safety.QueueSafetyClassifier.LeaderState;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForecastTest {
    private static final List<NodeName> VOTERS = List.of(n("a"), n("b"), n("c"));

    private final Scenario s = new Scenario();

    @BeforeEach
    void start() {
        VOTERS.forEach(each -> s.up(each.value(), 1));
    }

    private DepartureForecast without(Departure departure, String... nodes) {
        return new DepartureForecast(
                s.image, departure, Stream.of(nodes).map(Scenario::n).toList());
    }

    private QueueCondition condition() {
        return new SafetyAnalysis(s.image).conditionOf(s.queue("q"));
    }

    private SafetyReason reason() {
        return new QueueSafetyClassifier(s.image, Connectivity.FULLY_CONNECTED, VOTERS, true)
                .classify(condition(), LeaderState.SERVING)
                .knownReason();
    }

    @Test
    void aQueueIsSafeOnlyWhileNoLossHarmsIt() {
        s.declare("q", true, "a");
        assertThat(reason()).isEqualTo(SafetyReason.NO_POLICY);
        s.policy(Map.of("ha-mode", "all"));
        assertThat(reason()).isEqualTo(SafetyReason.NO_MIRROR);
        s.add("q", "b");
        assertThat(reason()).isEqualTo(SafetyReason.NOT_SYNCHRONISED);
        s.policy(Map.of("ha-mode", "all", "ha-sync-mode", "automatic"));
        assertThat(reason()).isEqualTo(SafetyReason.SYNCING);
        assertThat(new QueueSafetyClassifier(s.image, Connectivity.FULLY_CONNECTED, VOTERS, true)
                        .classify(condition(), LeaderState.NOT_SYNCHRONISING)
                        .knownReason())
                .as("after cancel_sync_queue")
                .isEqualTo(SafetyReason.NOT_SYNCHRONISED);
        s.join("q", "b");
        assertThat(reason()).isEqualTo(SafetyReason.MIRRORED);
        assertThat(new QueueSafetyClassifier(s.image, Connectivity.FULLY_CONNECTED, VOTERS, false)
                        .classify(condition(), LeaderState.SERVING)
                        .knownReason())
                .isEqualTo(SafetyReason.NO_MAJORITY);
        s.policy(Map.of("ha-mode", "all", "ha-min-in-sync", 2L));
        assertThat(reason()).isEqualTo(SafetyReason.NO_SPARE_COPY);
        s.down("c", 1);
        assertThat(reason()).isEqualTo(SafetyReason.NO_SPARE_NODE);
        s.up("c", 2);
        s.down("b", 1);
        assertThat(reason()).isEqualTo(SafetyReason.TOO_FEW_IN_SYNC);
        s.policy(Map.of("ha-mode", "all"));
        assertThat(reason()).isEqualTo(SafetyReason.MIRRORS_AWAY);
        s.down("a", 1);
        assertThat(reason()).isEqualTo(SafetyReason.NO_LEADER);
    }

    @Test
    void aMirrorInSyncDoesNotMakeUpForMessagesThatAreNotMergedYet() {
        s.policy(Map.of("ha-mode", "all", "ha-sync-mode", "automatic"));
        s.declare("q", true, "a");
        s.add("q", "b");
        s.down("a", 1);
        s.open("q");
        s.add("q", "c");
        s.join("q", "c");
        assertThat(reason()).isEqualTo(SafetyReason.MESSAGES_AWAY);
        s.up("a", 2);
        assertThat(reason()).isEqualTo(SafetyReason.SYNCING);
        s.merged("q", "a");
        assertThat(reason()).isEqualTo(SafetyReason.MIRRORED);
    }

    @Test
    void aQuorumQueueNeedsAMajorityOfItsReplicas() {
        s.apply(new ClusterCommand.Declare(
                new DefinitionChange.DeclareQueue(
                        new QueueDefinition(Scenario.q("q"), true, false, false, Map.of("x-queue-type", "quorum")),
                        null),
                VOTERS));
        assertThat(reason()).isEqualTo(SafetyReason.MIRRORED);
        s.shrink("q", "c");
        assertThat(reason()).isEqualTo(SafetyReason.NO_SPARE_COPY);
        assertThat(without(Departure.LOSS, "a").effectOn(condition())).isEqualTo(Effect.NACKS);
        assertThat(without(Departure.LOSS, "a", "b").effectOn(condition())).isEqualTo(Effect.STOPS);
    }

    private void zones(String... zones) {
        for (int i = 0; i < zones.length; i++) {
            s.apply(new ClusterCommand.Define(new DefinitionChange.SetRelease(
                    VOTERS.get(i).value(), new InternalState.Release("1", 1, List.of(), zones[i]))));
        }
    }

    @Test
    void aQueueIsSafeOnlyIfItSurvivesTheLossOfEachZone() {
        s.policy(Map.of("ha-mode", "exactly", "ha-params", 2L));
        s.declare("q", true, "a", "b");
        zones("x", "x", "y");
        assertThat(reason()).isEqualTo(SafetyReason.ONE_ZONE);
        s.add("q", "c");
        assertThat(reason()).as("the copy elsewhere is not in sync").isEqualTo(SafetyReason.ONE_ZONE);
        s.join("q", "c");
        assertThat(reason()).isEqualTo(SafetyReason.MAJORITY_IN_ZONE);
        zones("x", "y", "z");
        assertThat(reason()).isEqualTo(SafetyReason.MIRRORED);
    }

    @Test
    void aZoneMayHoldTheMajorityOfAQueueWithoutThatOfTheCluster() {
        List.of("d", "e").forEach(each -> s.up(each, 1));
        zones("x", "x", "y");
        s.policy(Map.of("ha-mode", "exactly", "ha-params", 3L, "ha-min-in-sync", 2L));
        s.declare("q", true, "a", "b", "c");
        assertThat(new QueueSafetyClassifier(
                                s.image,
                                Connectivity.FULLY_CONNECTED,
                                s.image.nodes().keySet(),
                                true)
                        .classify(condition(), LeaderState.SERVING)
                        .knownReason())
                .isEqualTo(SafetyReason.QUORUM_IN_ZONE);
    }

    @Test
    void aDrainMovesNoLeaderToAMirrorThatThePolicyDoesNotWant() {
        s.policy(Map.of("ha-mode", "nodes", "ha-params", List.of("a", "c")));
        s.declare("q", true, "a", "b");
        s.add("q", "c");
        assertThat(DrainForecast.of(s.image, n("a"), false).unmovableQueues()).containsExactly(Scenario.q("q"));
        assertThat(DrainForecast.of(s.image, n("a"), true).movableCount()).isOne();
    }

    @Test
    void thePreviewSpreadsNewMirrorsAsTheControllerDoes() {
        List.of("q", "r").forEach(each -> s.declare(each, true, "a"));
        SafetyAnalysis now = new SafetyAnalysis(s.image);
        s.policy(Map.of("ha-mode", "exactly", "ha-params", 2L));
        SafetyAnalysis next = new SafetyAnalysis(s.image);
        assertThat(Stream.of("q", "r")
                        .map(s::queue)
                        .map(each -> PolicyForecast.of(now.conditionOf(each), next.conditionOf(each), true)
                                .target()))
                .containsExactly(List.of(n("a"), n("b")), List.of(n("a"), n("c")));
    }

    @ParameterizedTest
    @CsvSource({
        "ha-promote-on-failure, always, LOSS, true, INCOMPLETE",
        "ha-promote-on-failure, always, STOP, true, STOPS",
        "ha-promote-on-failure, always, STOP, false, DELETED",
        "ha-promote-on-failure, when-synced, LOSS, true, STOPS",
        "ha-promote-on-shutdown, always, STOP, true, INCOMPLETE"
    })
    void thePolicyDecidesWithoutASynchronisedMirror(
            String key, String value, Departure departure, boolean isDurable, Effect expected) {
        s.policy(Map.of("ha-mode", "all", key, value));
        s.declare("q", isDurable, "a");
        s.open("q");
        s.add("q", "b");
        assertThat(without(departure, "a").effectOn(condition())).isEqualTo(expected);
        assertThat(without(departure, "b").effectOn(condition())).isEqualTo(Effect.NONE);
        s.join("q", "b");
        assertThat(without(departure, "a").effectOn(condition())).isEqualTo(Effect.FAILS_OVER);
    }

    @Test
    void aReturnedNodeIsCriticalUntilItsMessagesAreMerged() {
        s.policy(Map.of("ha-mode", "all"));
        s.declare("q", true, "a");
        s.open("q");
        s.add("q", "b");
        s.down("a", 1);
        s.open("q");
        s.up("a", 2);
        assertThat(without(Departure.STOP, "a").mirrorCriticalQueues()).hasSize(1);
        s.merged("q", "a");
        assertThat(without(Departure.STOP, "a").mirrorCriticalQueues()).isEmpty();
    }

    @Test
    void theOrderOfTheNamesDoesNotMakeTheForecastMoreHopeful() {
        s.policy(Map.of("ha-mode", "all", "ha-promote-on-failure", "when-synced"));
        s.declare("q", false, "a");
        s.add("q", "b");
        assertThat(without(Departure.LOSS, "a").effectOn(condition())).isEqualTo(Effect.STOPS);
        assertThat(without(Departure.LOSS, "a", "b").effectOn(condition())).isEqualTo(Effect.DELETED);
        assertThat(without(Departure.LOSS, "b", "a").effectOn(condition())).isEqualTo(Effect.DELETED);
    }

    @Test
    void theLossOfAMirrorCanBlockPublishers() {
        s.policy(Map.of("ha-mode", "exactly", "ha-params", 2L, "ha-min-in-sync", 2L));
        s.declare("q", true, "a", "b");
        assertThat(without(Departure.LOSS, "b").effectOn(condition())).isEqualTo(Effect.NACKS);
    }

    @Test
    void exclusiveQueuesAreNoHarmButTheLossOfTheMajorityIs() {
        s.declareExclusive("reply", "a", 1);
        assertThat(without(Departure.LOSS, "a").report(VOTERS).isSafe()).isTrue();
        assertThat(without(Departure.LOSS, "a", "b").report(VOTERS).isSafe()).isFalse();
    }

    @Test
    void allQueuesAreCountedAndTheFirstAreNamed() {
        IntStream.rangeClosed(0, WhatIf.NAMED_MAX).forEach(each -> s.declare("q" + each, true, "a"));
        WhatIf.Affected stopping =
                without(Departure.STOP, "a").report(VOTERS).effects().get(0);
        assertThat(stopping.summary()).isEqualTo("101 queues would stop until a node returns");
        assertThat(stopping.queues()).hasSize(WhatIf.NAMED_MAX);
    }
}
