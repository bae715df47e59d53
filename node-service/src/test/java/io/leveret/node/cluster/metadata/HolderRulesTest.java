package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.safety.AtRiskQueue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of docs/internals/replication.md, "Holders". Node a leads, and b and c are its mirrors. */
class HolderRulesTest {
    private final Scenario s = new Scenario();

    private void declare(String type, boolean hasFlag) {
        List.of("a", "b", "c").forEach(node -> s.up(node, 1));
        if (hasFlag) {
            s.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.HOLDER_RELEASE.flag())));
        }
        s.policy(Map.of("ha-mode", "all", "ha-promote-on-failure", "when-synced"));
        QueueDefinition queue = new QueueDefinition(Scenario.q("q"), true, false, false, Map.of("x-queue-type", type));
        s.apply(new ClusterCommand.Declare(
                new DefinitionChange.DeclareQueue(queue, null), List.of(n("a"), n("b"), n("c"))));
    }

    private ClusterCommand release(boolean isConfirming) {
        QueuePlacement queue = s.queue("q");
        return new ClusterCommand.Release(List.of(
                new ClusterCommand.Release.Step(queue.incarnation(), queue.epoch(), queue.version(), isConfirming)));
    }

    /** Each letter is the failure of a's process, or the restart of another node. */
    @ParameterizedTest
    @ValueSource(strings = {"abc", "acb", "bac", "bca", "cab", "cba"})
    void theOrderOfRestartsAndFailureDetectionDoesNotMatter(String order) {
        declare("quorum", true);
        for (String node : order.split("")) {
            assertThat((node.equals("a") ? s.down(node, 1) : s.up(node, 2)).isRefused())
                    .isFalse();
        }
        assertThat(s.queue("q").leader()).isIn(n("b"), n("c"));
        assertThat(s.queue("q").awaitedForMerge()).isEmpty();
        assertThat(AtRiskQueue.of(s.image, n("a"))).isEmpty();
    }

    /** Older nodes apply the same commands, so their effect must not change before the flag is enabled. */
    @Test
    void withoutTheFlagARestartEndsAHolder() {
        declare("quorum", false);
        s.up("b", 2);
        s.up("c", 2);
        s.down("a", 1);
        assertThat(s.shape("q")).isEqualTo("- | abc | a | a | ");
    }

    @Test
    void aReleaseSparesReplicasThatLeftAfterItWasProposed() {
        declare("classic", true);
        s.down("b", 1);
        ClusterCommand release = release(true);
        s.up("c", 2);
        s.apply(release);
        assertThat(s.shape("q")).isEqualTo("a | abc | a | ac |  open");
        assertThat(s.apply(release).requireRefusal().kind()).isEqualTo(Outcome.RefusalKind.STALE);
    }

    @Test
    void aReleasedReplicaDoesNotLead() {
        declare("classic", true);
        s.up("b", 2);
        s.up("c", 2);
        s.apply(release(true));
        s.down("a", 1);
        assertThat(s.queue("q").leader()).isNull();
    }

    @Test
    void aQuorumQueueFailsOverToAReplicaWithAllConfirmedMessages() {
        declare("quorum", true);
        s.up("b", 2);
        s.apply(release(true));
        s.up("c", 2);
        s.apply(release(false));
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(s.image)).placements())
                .isEqualTo(s.image.placements());

        s.down("a", 1);

        assertThat(s.shape("q")).isEqualTo("c | abc | c | c | ab");
        assertThat(s.delta.promotions().get(0).kind()).isEqualTo(Promotion.Kind.UNCLEAN);
        assertThat(s.queue("q").replica(n("a")).isEligible()).isTrue();
        assertThat(s.queue("q").replica(n("b")).isEligible()).isFalse();
    }

    @Test
    void aCorruptReplicaIsNotEligible() {
        declare("quorum", true);
        s.down("b", 1);
        s.down("c", 1);
        s.apply(release(false));
        s.down("a", 1);
        s.up("b", 2, 0, Set.of(s.queue("q").incarnation()));
        assertThat(s.queue("q").leader()).isNull();
        s.up("c", 2);
        assertThat(s.queue("q").leader()).isEqualTo(n("c"));
    }

    @Test
    void aCorruptLastHolderAwaitsTheOthers() {
        declare("classic", true);
        s.down("b", 1);
        s.down("c", 1);
        s.apply(release(true));
        s.up("a", 2);
        assertThat(s.queue("q").awaitedForMerge()).isEmpty();
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(s.image)).placements())
                .isEqualTo(s.image.placements());

        s.up("a", 3, 0, Set.of(s.queue("q").incarnation()));

        assertThat(s.queue("q").awaitedForMerge()).containsExactly(n("b"), n("c"));
    }

    /** The absent nodes may have served without the survivor, whatever its metadata says. */
    @Test
    void aForcedStartAwaitsTheOthersThroughLaterRestarts() {
        declare("classic", true);
        s.apply(new ClusterCommand.RaiseGeneration(1));
        s.down("a", 1);
        s.down("c", 1);
        s.up("b", 2);
        s.up("b", 3);
        assertThat(s.queue("q").awaitedForMerge()).containsExactly(n("a"), n("c"));

        s.merged("q", "a");
        s.merged("q", "c");
        s.up("b", 4);
        assertThat(s.queue("q").awaitedForMerge()).isEmpty();
    }

    /** Node b has stopped, and so never learns that a has released it. */
    @Test
    void aStoppedNodeDoesNotCountItselfAsACopy() {
        declare("classic", true);
        s.leave("b", 1);
        s.leave("c", 1);
        assertThat(AtRiskQueue.ofStored(s.image, n("a"))).hasSize(1);
        assertThat(AtRiskQueue.ofStored(s.image, n("c"))).isEmpty();
    }

    @Test
    void aHolderThatLeftEarlierDoesNotReplaceTheLastLeader() {
        declare("classic", true);
        List.of("b", "c", "a").forEach(node -> s.down(node, 1));
        assertThat(AtRiskQueue.of(s.image, n("a"))).hasSize(1);
        assertThat(AtRiskQueue.of(s.image, n("b"))).isEmpty();
    }
}
