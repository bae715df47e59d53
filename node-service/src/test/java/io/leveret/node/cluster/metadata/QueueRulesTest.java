package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static io.leveret.node.cluster.metadata.Scenario.q;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeRole;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.cluster.metadata.ClusterCommand.Join;
import io.leveret.node.cluster.safety.AtRiskQueue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of docs/internals/replication.md, "Metadata commands", one by one. That page explains their purpose. */
class QueueRulesTest {
    private static final Map<String, Object> WHEN_SYNCED =
            Map.of("ha-mode", "all", "ha-promote-on-failure", "when-synced");

    private final Scenario s = new Scenario();

    @BeforeEach
    void threeNodesHoldAQueue() {
        s.up("a", 1);
        s.up("b", 1);
        s.up("c", 1);
        s.declare("q", true, "a", "b", "c");
    }

    @Test
    void declaredQueueIsOpenAndInSyncEverywhere() {
        assertThat(s.shape("q")).isEqualTo("a | abc | abc | abc |  open");
        assertThat(s.queue("q").incarnation()).isEqualTo(s.image.index());
    }

    @Test
    void declareLeavesOutNodesThatCannotHoldQueues() {
        s.down("b", 1);
        s.apply(new ClusterCommand.NodeUp(n("w"), 1, new UUID(1, 1), NodeRole.WITNESS, Set.of()));
        s.declare("r", true, "a", "b", "w", "c", "c");
        assertThat(s.shape("r")).isEqualTo("a | ac | ac | ac |  open");
        Outcome nowhere = s.declare("x", true, "b");
        assertThat(nowhere.requireRefusal().kind()).isEqualTo(RefusalKind.UNAVAILABLE);
        assertThat(s.image.definitions().queue(q("x"))).isNull();
        assertThat(s.declare("r", true)).isEqualTo(Outcome.UNCHANGED);
    }

    @Test
    void onlyTheLeaderOfTheCurrentEpochCanExpireAQueue() {
        long id = s.queue("q").incarnation();
        long epoch = s.queue("q").epoch();
        s.down("a", 1);
        assertThat(s.queue("q").epoch()).isGreaterThan(epoch);
        assertThat(s.apply(new ClusterCommand.Expire(List.of(new ClusterCommand.Expire.Step(id, epoch))))
                        .isRefused())
                .isTrue();
        s.apply(new ClusterCommand.Expire(
                List.of(new ClusterCommand.Expire.Step(id, s.queue("q").epoch()))));
        assertThat(s.image.placement(q("q"))).isNull();
        assertThat(s.image.definitions().queue(q("q"))).isNull();
    }

    @Test
    void aQueueThatIsDeclaredAgainHasAnotherIncarnation() {
        long first = s.queue("q").incarnation();
        s.apply(new ClusterCommand.Delete(List.of(first)));
        assertThat(s.image.placement(q("q"))).isNull();
        s.declare("q", true, "b");
        assertThat(s.queue("q").incarnation()).isGreaterThan(first);
        assertThat(s.apply(new ClusterCommand.Delete(List.of(first))).isRefused())
                .isTrue();
        assertThat(s.apply(new ClusterCommand.Open(List.of(new ClusterCommand.Open.Step(first, 1))))
                        .isRefused())
                .isTrue();
        assertThat(s.image.placement(q("q"))).isNotNull();
    }

    @Test
    void aMirrorThatGoesDownLeavesTheInSyncSetAndTheHolders() {
        s.down("b", 1);
        assertThat(s.shape("q")).isEqualTo("a | abc | ac | ac |  open");
        assertThat(s.queue("q").epoch()).isEqualTo(1);
        s.up("b", 1);
        assertThat(s.shape("q")).isEqualTo("a | abc | ac | ac |  open");
    }

    @Test
    void aRestartedMirrorLeavesTheInSyncSetEvenIfNobodyNoticedItsAbsence() {
        s.up("b", 2);
        assertThat(s.shape("q")).isEqualTo("a | abc | ac | ac |  open");
    }

    @Test
    void joinChecksEpochVersionBootAndGeneration() {
        s.shrink("q", "b");
        Join.Step good = s.joinStep("q", "b");
        for (Join.Step bad : List.of(
                new Join.Step(good.incarnation(), n("b"), good.epoch() + 1, good.version(), 1, good.generation()),
                new Join.Step(good.incarnation(), n("b"), good.epoch(), good.version() - 1, 1, good.generation()),
                new Join.Step(good.incarnation(), n("b"), good.epoch(), good.version(), 2, good.generation()),
                new Join.Step(good.incarnation(), n("b"), good.epoch(), good.version(), 1, good.generation() + 1),
                new Join.Step(good.incarnation() + 1, n("b"), good.epoch(), good.version(), 1, good.generation()))) {
            assertThat(s.apply(new Join(List.of(bad))).isRefused())
                    .as("%s", bad)
                    .isTrue();
        }
        assertThat(s.apply(new Join(List.of(good)))).isEqualTo(Outcome.UPDATED);
        assertThat(s.shape("q")).isEqualTo("a | abc | abc | abc |  open");
    }

    @Test
    void joinIsRefusedAfterARestartOfTheMirror() {
        s.shrink("q", "b");
        Join.Step early = s.joinStep("q", "b");
        s.up("b", 2);
        assertThat(s.apply(new Join(List.of(early))).isRefused()).isTrue();
        assertThat(s.join("q", "b")).isEqualTo(Outcome.UPDATED);
    }

    @Test
    void aReplicaThatWasRemovedAndAddedAgainCannotUseItsOldJoin() {
        s.shrink("q", "b");
        Join.Step early = s.joinStep("q", "b");
        s.remove("q", "b", false);
        s.add("q", "b");
        Join.Step later = s.joinStep("q", "b");
        assertThat(later.generation()).isNotEqualTo(early.generation());
        Join.Step mixed = new Join.Step(
                early.incarnation(), n("b"), later.epoch(), later.version(), later.boot(), early.generation());
        assertThat(s.apply(new Join(List.of(mixed))).isRefused()).isTrue();
        assertThat(s.shape("q")).isEqualTo("a | acb | ac | ac |  open");
    }

    @Test
    void aReplicaThatIsDownOrAbandonedCannotJoin() {
        s.shrink("q", "b");
        s.down("b", 1);
        assertThat(s.join("q", "b").isRefused()).isTrue();
        s.up("b", 1);
        s.shrink("q", "c");
        s.down("a", 1);
        s.open("q");
        assertThat(s.shape("q")).isEqualTo("c | abc | c | c | ab open");
        assertThat(s.join("q", "b").isRefused()).isTrue();
        assertThat(s.merged("q", "b")).isEqualTo(Outcome.UPDATED);
        assertThat(s.join("q", "b")).isEqualTo(Outcome.UPDATED);
    }

    @Test
    void aShrinkOfAnOlderEpochIsRefused() {
        long epoch = s.queue("q").epoch();
        s.down("a", 1);
        s.up("a", 1);
        long incarnation = s.queue("q").incarnation();
        for (String node : List.of("b", "c")) {
            assertThat(s.apply(new ClusterCommand.Shrink(
                                    List.of(new ClusterCommand.Shrink.Step(incarnation, n(node), epoch))))
                            .isRefused())
                    .isTrue();
        }
        assertThat(s.shrink("q", "b").isRefused())
                .as("the leader cannot leave the in-sync set")
                .isTrue();
    }

    @Test
    void openCountsForOneEpochOnly() {
        long epoch = s.queue("q").epoch();
        s.down("a", 1);
        assertThat(s.apply(new ClusterCommand.Open(List.of(
                                new ClusterCommand.Open.Step(s.queue("q").incarnation(), epoch))))
                        .isRefused())
                .isTrue();
        assertThat(s.open("q")).isEqualTo(Outcome.UPDATED);
        assertThat(s.open("q").isRefused()).isTrue();
    }

    @Test
    void aMoveGoesOnlyToALiveMemberAndKeepsTheInSyncSet() {
        s.shrink("q", "b");
        assertThat(s.move("q", "b").isRefused()).isTrue();
        assertThat(s.move("q", "a").isRefused()).isTrue();
        assertThat(s.move("q", "c")).isEqualTo(Outcome.UPDATED);
        assertThat(s.shape("q")).isEqualTo("c | abc | ac | ac | ");
        assertThat(s.queue("q").epoch()).isEqualTo(2);
    }

    @Test
    void aBrokenMirrorBeginsAgainEmptyAndUnderANewGeneration() {
        Join.Step early = s.joinStep("q", "b");
        assertThat(s.rebuild("q", "b")).isEqualTo(Outcome.UPDATED);
        assertThat(s.shape("q")).isEqualTo("a | abc | ac | ac |  open");
        assertThat(s.queue("q").replica(n("b")).generation()).isNotEqualTo(early.generation());
        Join.Step late = new Join.Step(
                early.incarnation(), n("b"), early.epoch(), s.queue("q").version(), early.boot(), early.generation());
        assertThat(s.apply(new Join(List.of(late))).isRefused())
                .as("a join for what the broken replica had")
                .isTrue();
        assertThat(s.join("q", "b")).isEqualTo(Outcome.UPDATED);
    }

    @Test
    void aBrokenMirrorKeepsItsMessagesWhileNobodyElseMayHaveThem() {
        s.move("q", "b");
        assertThat(s.rebuild("q", "a").isRefused())
                .as("the epoch is not open, so node a may still have to lead")
                .isTrue();
        s.open("q");
        s.shrink("q", "a");
        s.shrink("q", "c");
        s.down("b", 1);
        s.open("q");
        assertThat(s.shape("q")).isEqualTo("c | abc | c | c | ab open");
        assertThat(s.rebuild("q", "a").isRefused())
                .as("its messages are not merged yet")
                .isTrue();
        s.merged("q", "a");
        assertThat(s.rebuild("q", "a")).isEqualTo(Outcome.UPDATED);
    }

    @Test
    void noReplicaIsRemovedBeforeTheLeaderOpenedOrWhileOneIsAbandoned() {
        assertThat(s.remove("q", "a", false).isRefused()).as("the leader stays").isTrue();
        s.move("q", "b");
        assertThat(s.remove("q", "a", false).isRefused()).isTrue();
        s.open("q");
        assertThat(s.remove("q", "a", false)).isEqualTo(Outcome.UPDATED);
        assertThat(s.shape("q")).isEqualTo("b | bc | bc | bc |  open");
        s.shrink("q", "c");
        s.down("b", 1);
        s.open("q");
        assertThat(s.shape("q")).isEqualTo("c | bc | c | c | b open");
        assertThat(s.remove("q", "b", false).isRefused()).isTrue();
        assertThat(s.remove("q", "b", true)).isEqualTo(Outcome.UPDATED);
    }

    @Test
    void aTransientQueueIsDeletedWithItsLastLiveReplica() {
        s.declare("t", false, "a", "b");
        s.declare("u", false, "a");
        s.down("a", 1);
        assertThat(s.queue("t").leader()).isEqualTo(n("b"));
        assertThat(s.image.placement(q("u"))).isNull();
        assertThat(s.image.definitions().queue(q("u"))).isNull();
        assertThat(s.delta.definitions().queuesDeleted()).hasSize(1);
        s.up("b", 2);
        assertThat(s.image.placement(q("t"))).isNull();
    }

    @Test
    void anExclusiveQueueIsDeletedWithTheNodeOfItsConnection() {
        s.declareExclusive("x", "a", 1);
        s.declareExclusive("y", "b", 1);
        assertThat(s.declareExclusive("z", "a", 2).isRefused()).isTrue();
        s.up("a", 2);
        assertThat(s.image.definitions().queue(q("x"))).isNull();
        assertThat(s.image.definitions().queue(q("y"))).isNotNull();
        s.down("b", 1);
        assertThat(s.image.definitions().queue(q("y"))).isNull();
    }

    @Test
    void withoutItsFlagATransientExchangeEndsWithTheLastProcessThatPredatesIt() {
        ExchangeName name = new ExchangeName(Scenario.V, "t");
        s.apply(new ClusterCommand.Define(new DefinitionChange.DeclareExchange(
                new ExchangeDefinition(name, "fanout", false, false, false, Map.of()))));
        s.up("a", 2);
        s.up("b", 2);
        assertThat(s.image.definitions().exchange(name)).isNotNull();
        s.up("c", 2);
        assertThat(s.image.definitions().exchange(name)).isNull();
    }

    @Test
    void nodeUpIsRefusedForAnOldBootAndForTheCurrentOneIfItIsLive() {
        assertThat(s.up("a", 1).requireRefusal().kind()).isEqualTo(RefusalKind.STALE);
        s.up("a", 3);
        assertThat(s.up("a", 2).isRefused()).isTrue();
        assertThat(s.down("a", 2).isRefused()).isTrue();
        assertThat(s.down("a", 3)).isEqualTo(Outcome.UPDATED);
        assertThat(s.down("a", 3).isRefused()).isTrue();
        assertThat(s.up("a", 3)).isEqualTo(Outcome.UPDATED);
    }

    @Test
    void nodeNumbersAreNeverReused() {
        int number = s.image.node(n("c")).number();
        s.down("c", 1);
        s.apply(new ClusterCommand.ForgetNode(n("c")));
        s.up("d", 1);
        assertThat(s.image.node(n("d")).number()).isGreaterThan(number);
    }

    @Test
    void forgettingANodeDeletesQueuesThatOnlyItHeldAndRecoversTheOthers() {
        s.declare("only", true, "c");
        s.policy(WHEN_SYNCED);
        s.move("q", "c");
        s.open("q");
        s.shrink("q", "a");
        s.shrink("q", "b");
        assertThat(s.apply(new ClusterCommand.ForgetNode(n("c"))).isRefused()).isTrue();
        s.down("c", 1);
        assertThat(s.queue("q").leader()).isNull();
        s.apply(new ClusterCommand.ForgetNode(n("c")));
        assertThat(s.image.placement(q("only"))).isNull();
        assertThat(s.shape("q")).isEqualTo("b | ab | b | b | a");
    }

    @Test
    void forgettingAnUnrelatedNodeDoesNotOverrideWhenSynced() {
        s.policy(WHEN_SYNCED);
        s.shrink("q", "b");
        s.shrink("q", "c");
        s.down("a", 1);
        s.down("c", 1);
        assertThat(AtRiskQueue.of(s.image, n("c")))
                .as("while nodes of 0.3.0 would promote, the operator is asked")
                .containsExactly(new AtRiskQueue(q("q"), AtRiskQueue.Kind.STALE_PROMOTION));

        s.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.DISK_RECOVERY.flag())));
        assertThat(AtRiskQueue.of(s.image, n("c"))).isEmpty();
        s.apply(new ClusterCommand.ForgetNode(n("c")));
        assertThat(s.queue("q").leader()).isNull();
        s.apply(new ClusterCommand.ForgetNode(n("a")));
        assertThat(s.queue("q").leader()).isEqualTo(n("b"));
    }

    @Test
    void ofTwoNodesThatLeaveAtOnceTheOneWithTheLastWholeCopyStays() {
        s.shrink("q", "c");
        assertThat(s.image.queuesDependingOn(n("a"))).isEmpty();
        assertThat(s.image.queuesDependingOn(n("b"))).isEmpty();

        s.leave("b", 1);
        assertThat(s.apply(new ClusterCommand.LeaveCluster(n("b")))).isEqualTo(Outcome.DELETED);
        assertThat(s.image.queuesDependingOn(n("a"))).containsExactly(q("q"));
        s.leave("a", 1);
        assertThat(s.apply(new ClusterCommand.LeaveCluster(n("a"))).isRefused()).isTrue();
    }

    @Test
    void aNodeWithMessagesThatTheLeaderMayLackLeavesAfterTheyAreMerged() {
        s.shrink("q", "b");
        s.shrink("q", "c");
        s.down("a", 1);
        s.open("q");
        s.up("a", 2);
        assertThat(s.image.queuesDependingOn(n("a"))).containsExactly(q("q"));

        s.merged("q", "a");
        assertThat(s.image.queuesDependingOn(n("a"))).isEmpty();
    }

    @Test
    void anOldListDoesNotBringBackTheAddressOfAForgottenNode() {
        List<MemberAddress> founders = MemberAddress.parseAll("a=h1,b=h2,c=h3");
        s.apply(new ClusterCommand.PutAddress(founders.get(0), founders));
        s.down("c", 1);
        s.apply(new ClusterCommand.ForgetNode(n("c")));
        s.apply(new ClusterCommand.PutAddress(founders.get(1), founders));

        assertThat(s.image.addresses()).containsOnlyKeys(n("a"), n("b"));
    }

    @Test
    void aHigherGenerationStartsNewEpochsAndIncarnations() {
        assertThat(s.apply(new ClusterCommand.RaiseGeneration(1))).isEqualTo(Outcome.UPDATED);
        assertThat(s.apply(new ClusterCommand.RaiseGeneration(1)).isRefused()).isTrue();
        s.up("a", 2);
        assertThat(s.queue("q").epoch()).isEqualTo((1L << 48) + 1);
        s.declare("r", true, "b");
        assertThat(s.queue("r").incarnation()).isGreaterThan(1L << 48);
    }

    @Test
    void oneCommandCoversAllQueuesOfANode() {
        for (int i = 0; i < 50; i++) {
            s.declare("m" + i, true, "a", "b");
        }
        s.down("a", 1);
        assertThat(s.delta.promotions()).hasSize(51);
        assertThat(s.image.placements().values()).allMatch(each -> n("b").equals(each.leader()));
    }
}
