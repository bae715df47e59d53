package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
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
