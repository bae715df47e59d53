package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.InternalState;
import io.leveret.node.cluster.metadata.ClusterCommand.Evict;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeOver;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EvictionRulesTest {
    private final Scenario it = new Scenario();

    @BeforeEach
    void start() {
        List.of("a", "b", "c", "d", "e").forEach(each -> it.up(each, 1));
        it.policy(Map.of("ha-mode", "all"));
    }

    private boolean evict(String node) {
        return !it.apply(new Evict(n(node), 1, n("a"))).isRefused();
    }

    @Test
    void oneCommandCoversTheQueuesOfALeaderThatKeepTwoCopies() {
        it.declare("three", true, "a", "b", "c");
        it.declare("transient", false, "a", "c", "d");
        it.declare("two", true, "a", "c");
        it.declare("other", true, "b", "a", "c");

        assertThat(evict("c")).isTrue();

        assertThat(it.shape("three")).isEqualTo("a | abc | ab | ab |  open");
        assertThat(it.shape("transient")).isEqualTo("a | acd | ad | ad |  open");
        assertThat(it.queue("two").inSync()).hasSize(2);
        assertThat(it.queue("other").inSync()).hasSize(3);
        assertThat(evict("b")).isFalse();
        assertThat(evict("a")).isFalse();
    }

    @Test
    void aQuorumQueueKeepsItsMajority() {
        Map<String, Object> arguments = Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 5L);
        it.apply(new ClusterCommand.Declare(
                new DefinitionChange.DeclareQueue(
                        new QueueDefinition(Scenario.q("q"), true, false, false, arguments), null),
                List.copyOf(it.image.nodes().keySet())));

        assertThat(List.of(evict("e"), evict("d"), evict("c"))).containsExactly(true, true, false);
        assertThat(it.apply(new TakeOver(n("a"), 1)).isRefused()).isTrue();
    }

    @Test
    void neitherGoesBelowMinInSync() {
        it.policy(Map.of("ha-mode", "all", "ha-min-in-sync", 3L));
        it.declare("q", true, "a", "b", "c");

        assertThat(evict("c")).isFalse();
        assertThat(it.apply(new TakeOver(n("a"), 1)).isRefused()).isTrue();
    }

    /** Node e has no zone. */
    private void announceZones() {
        Map.of("a", "east", "b", "east", "c", "west", "d", "west")
                .forEach((node, zone) -> it.apply(new ClusterCommand.Define(
                        new DefinitionChange.SetRelease(node, new InternalState.Release("1", 1, List.of(), zone)))));
    }

    private void enableZoneAwareness() {
        it.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.ZONE_AWARE_EVICTION.flag())));
    }

    @Test
    void theLastCopyInAnotherZoneStays() {
        announceZones();
        enableZoneAwareness();
        it.declare("four", true, "a", "b", "c", "d");
        it.declare("three", true, "a", "b", "c");
        it.declare("no zone", true, "a", "b", "c", "e");

        assertThat(List.of(evict("c"), evict("d"), evict("e"))).containsExactly(true, false, false);

        assertThat(it.queue("four").inSync()).containsExactly(n("a"), n("b"), n("d"));
        assertThat(it.queue("three").inSync()).hasSize(3);
        assertThat(it.queue("no zone").inSync()).containsExactly(n("a"), n("b"), n("e"));
        assertThat(evict("b")).isTrue();
    }

    @Test
    void aTakeOverKeepsTwoZonesIfConfirmsNeedTwoCopies() {
        announceZones();
        enableZoneAwareness();
        it.policy(Map.of("ha-mode", "all", "ha-min-in-sync", 2L));
        it.declare("alone in its zone", true, "a", "c", "d");
        it.declare("spread", true, "a", "b", "c");

        it.apply(new TakeOver(n("a"), 1));
        assertThat(it.queue("alone in its zone").leader()).isEqualTo(n("a"));
        assertThat(it.queue("spread").leader()).isEqualTo(n("b"));

        it.policy(Map.of("ha-mode", "all"));
        it.apply(new TakeOver(n("a"), 1));
        assertThat(it.queue("alone in its zone").leader()).isEqualTo(n("c"));
    }

    @Test
    void withoutTheFlagOnlyProposersConsiderZones() {
        announceZones();
        it.policy(Map.of("ha-mode", "all", "ha-min-in-sync", 2L));
        it.declare("q", true, "a", "b", "c");
        it.declare("led in the west", true, "c", "a", "b");
        ClusterImage mixed = it.image;

        assertThat(EvictionRules.breaksZoneRedundancy(mixed, new Evict(n("b"), 1, n("a"))))
                .isFalse();
        assertThat(EvictionRules.breaksZoneRedundancy(mixed, new Evict(n("c"), 1, n("a"))))
                .isTrue();
        assertThat(EvictionRules.breaksZoneRedundancy(mixed, new TakeOver(n("a"), 1)))
                .isFalse();
        assertThat(EvictionRules.breaksZoneRedundancy(mixed, new TakeOver(n("c"), 1)))
                .isTrue();
        assertThat(evict("c")).as("as release 1.1.0 applies it").isTrue();
        enableZoneAwareness();
        assertThat(EvictionRules.breaksZoneRedundancy(it.image, new TakeOver(n("c"), 1)))
                .isFalse();
    }

    @Test
    void onlyASynchronisedMirrorTakesOver() {
        it.declare("synchronised", true, "a", "b");
        it.declare("behind", true, "a", "b");
        it.shrink("behind", "b");
        it.declare("alone", false, "a");
        it.declareExclusive("exclusive", "a", 1);
        it.declare("mirrored there", true, "b", "a", "c");

        assertThat(it.apply(new TakeOver(n("a"), 2)).isRefused())
                .as("another boot")
                .isTrue();
        it.apply(new TakeOver(n("a"), 1));

        assertThat(it.delta.promotions()).extracting(Promotion::kind).containsExactly(Promotion.Kind.CLEAN);
        assertThat(it.shape("synchronised")).isEqualTo("b | ab | b | ab | ");
        assertThat(List.of("behind", "alone", "exclusive"))
                .allMatch(each -> it.queue(each).isLedBy(n("a")));
        assertThat(it.queue("mirrored there").inSync()).hasSize(3);
        assertThat(it.image.isLive(n("a"))).isTrue();
    }
}
