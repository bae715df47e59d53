package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static io.leveret.node.cluster.metadata.Scenario.q;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.definitions.Outcome;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who leads a queue when its leader is gone: the rules of docs/internals/replication.md, "The next leader". */
class PromotionTest {
    private static final Map<String, Object> WHEN_SYNCED =
            Map.of("ha-mode", "all", "ha-promote-on-failure", "when-synced");
    private static final Map<String, Object> ALWAYS =
            Map.of("ha-mode", "all", "ha-promote-on-failure", "always", "ha-promote-on-shutdown", "always");

    private final Scenario s = new Scenario();

    @BeforeEach
    void threeNodesHoldAQueue() {
        s.up("a", 1);
        s.up("b", 1);
        s.up("c", 1);
        s.declare("q", true, "a", "b", "c");
    }

    @Test
    void aCleanFailoverGoesToTheOldestMemberInSync() {
        s.shrink("q", "b");
        s.down("a", 1);
        assertThat(s.shape("q")).isEqualTo("c | abc | c | ac | ");
        assertThat(s.delta.promotions()).extracting(Promotion::kind).containsExactly(Promotion.Kind.CLEAN);
        assertThat(s.queue("q").epoch()).isEqualTo(2);
        s.open("q");
        assertThat(s.shape("q")).isEqualTo("c | abc | c | c |  open");
    }

    @Test
    void aRestartedLeaderIsReplacedByARunningMirror() {
        s.up("a", 2);
        assertThat(s.shape("q")).isEqualTo("b | abc | bc | abc | ");
    }

    @Test
    void aRestartedLeaderWithoutMirrorsGetsANewEpoch() {
        s.declare("single", true, "a");
        long epoch = s.queue("single").epoch();
        s.up("a", 2);
        assertThat(s.shape("single")).isEqualTo("a | a | a | a | ");
        assertThat(s.queue("single").epoch()).isGreaterThan(epoch);
        assertThat(s.queue("single").lossyEpoch()).isEqualTo(s.queue("single").epoch());
    }

    @Test
    void afterARestartOfAllNodesAHolderLeadsAndTheOthersAreAbandoned() {
        s.down("b", 1);
        s.down("c", 1);
        s.down("a", 1);
        // The unclean promotion found no live replica. So the last member stays the only one that may lead.
        assertThat(s.shape("q")).isEqualTo("- | abc | a | a | ");
        s.policy(WHEN_SYNCED);
        s.up("b", 2);
        assertThat(s.queue("q").leader()).isNull();
        s.up("a", 2);
        assertThat(s.shape("q")).isEqualTo("a | abc | a | a | bc");
        assertThat(s.delta.promotions()).extracting(Promotion::kind).containsExactly(Promotion.Kind.RECOVERED);
    }

    @Test
    void holdersStayUntilTheNewLeaderHasOpenedItsEpoch() {
        s.down("a", 1);
        assertThat(s.shape("q")).isEqualTo("b | abc | bc | abc | ");
        s.down("b", 1);
        s.down("c", 1);
        s.policy(WHEN_SYNCED);
        // Nothing was committed since node a left, so it may still lead.
        s.up("a", 2);
        assertThat(s.queue("q").leader()).isEqualTo(n("a"));
    }

    @Test
    void aRunningMemberIsPreferredToARestartedHolder() {
        s.up("a", 2);
        assertThat(s.queue("q").leader()).isEqualTo(n("b"));
        s.up("b", 2);
        assertThat(s.queue("q").leader()).isEqualTo(n("c"));
    }

    @Test
    void aMemberThatReturnsInTheSameBootLeadsWithoutLoss() {
        s.policy(WHEN_SYNCED);
        s.down("b", 1);
        s.down("c", 1);
        s.down("a", 1);
        s.up("a", 1);
        assertThat(s.shape("q")).isEqualTo("a | abc | a | a | ");
        assertThat(s.delta.promotions()).extracting(Promotion::kind).containsExactly(Promotion.Kind.CLEAN);
    }

    @Test
    void anUncleanPromotionChoosesTheReplicaThatIsLeastBehind() {
        s.shrink("q", "b");
        s.shrink("q", "c");
        s.down("a", 1);
        assertThat(s.shape("q")).isEqualTo("c | abc | c | c | ab");
        assertThat(s.delta.promotions()).extracting(Promotion::kind).containsExactly(Promotion.Kind.UNCLEAN);
        assertThat(s.queue("q").lossyEpoch()).isEqualTo(s.queue("q").epoch());
    }

    @Test
    void whenSyncedWaitsForTheLastMemberToReturn() {
        s.policy(WHEN_SYNCED);
        s.shrink("q", "b");
        s.shrink("q", "c");
        s.down("a", 1);
        assertThat(s.shape("q")).isEqualTo("- | abc | a | a | ");
        assertThat(s.queue("q").epoch()).isEqualTo(2);
        s.up("b", 2);
        assertThat(s.queue("q").leader()).isNull();
    }

    @Test
    void whenSyncedKeepsAQueueThatIsNotDurableUntilItsLastMemberHasLostItsMemory() {
        s.policy(WHEN_SYNCED);
        s.declare("t", false, "a", "b");
        s.shrink("t", "b");
        s.down("a", 1);
        assertThat(s.queue("t").leader()).as("the mirror waits").isNull();
        s.up("a", 1);
        assertThat(s.queue("t").leader()).as("it was only cut off").isEqualTo(n("a"));
        s.down("a", 1);
        s.up("a", 2);
        assertThat(s.image.placement(q("t"))).as("its messages are gone").isNull();
    }

    @Test
    void aCleanStopFollowsHaPromoteOnShutdown() {
        s.shrink("q", "b");
        s.shrink("q", "c");
        s.leave("a", 1);
        assertThat(s.queue("q").leader()).isNull();
        // When another node starts later, the stop still counts as clean.
        s.down("b", 1);
        s.up("b", 1);
        assertThat(s.queue("q").leader()).isNull();
        s.up("a", 2);
        assertThat(s.shape("q")).isEqualTo("a | abc | a | a | bc");
    }

    @Test
    void aCleanStopPromotesAnUnsyncedMirrorIfBothKeysAllowIt() {
        s.policy(ALWAYS);
        s.shrink("q", "b");
        s.shrink("q", "c");
        s.leave("a", 1);
        assertThat(s.queue("q").leader()).isEqualTo(n("c"));
        Scenario t = new Scenario();
        t.up("a", 1);
        t.up("b", 1);
        t.policy(Map.of("ha-mode", "all", "ha-promote-on-shutdown", "always", "ha-promote-on-failure", "when-synced"));
        t.declare("q", true, "a", "b");
        t.shrink("q", "b");
        t.leave("a", 1);
        assertThat(t.queue("q").leader()).isNull();
    }

    @Test
    void theInSyncSetStaysAsItIsWhileNobodyLeads() {
        s.policy(WHEN_SYNCED);
        s.down("a", 1);
        s.down("b", 1);
        s.down("c", 1);
        assertThat(s.shape("q")).isEqualTo("- | abc | c | abc | ");
    }

    @Test
    void aLastMemberWithAnEmptyDiskIsNotInSync() {
        s.policy(WHEN_SYNCED);
        s.shrink("q", "b");
        s.shrink("q", "c");
        long generation = s.queue("q").replica(n("a")).generation();
        s.up("a", 2, 1, Set.of());
        assertThat(s.shape("q")).isEqualTo("- | abc |  |  | ");
        assertThat(s.queue("q").replica(n("a")).generation()).isNotEqualTo(generation);
    }

    @Test
    void theReplicaThatIsLeastBehindReplacesALastMemberWithAnEmptyDisk() {
        s.shrink("q", "b");
        s.shrink("q", "c");
        s.up("a", 2, 1, Set.of());
        assertThat(s.shape("q")).isEqualTo("c | abc | c | c | ab");
    }

    @Test
    void aCorruptReplicaAffectsOnlyItsQueue() {
        s.declare("other", true, "a");
        s.declare("bad", true, "a", "b");
        s.shrink("bad", "b");
        s.up("a", 2, 0, Set.of(s.queue("bad").incarnation()));
        assertThat(s.shape("other")).isEqualTo("a | a | a | a | ");
        assertThat(s.shape("bad")).as("nobody has more than a").isEqualTo("a | ab | a | a | b");
    }

    @Test
    void aCorruptReplicaDoesNotLeadWhileAnIntactOneMayReturn() {
        s.policy(WHEN_SYNCED);
        s.declare("two", true, "a", "b");
        s.down("a", 1);
        s.down("b", 1);
        s.up("a", 2, 0, Set.of(s.queue("two").incarnation()));
        assertThat(s.queue("two").leader()).isNull();
        s.up("b", 2, 0, Set.of());
        assertThat(s.queue("two").leader()).isEqualTo(n("b"));
        assertThat(s.queue("two").isAbandoned(n("a"))).isTrue();
    }

    @Test
    void aCorruptReplicaWithoutAnotherCopyLeads() {
        s.policy(WHEN_SYNCED);
        s.declare("one", true, "a");
        long generation = s.queue("one").replica(n("a")).generation();
        s.up("a", 2, 0, Set.of(s.queue("one").incarnation()));
        assertThat(s.queue("one").leader()).isEqualTo(n("a"));
        assertThat(s.queue("one").replica(n("a")).generation())
                .as("it keeps what it has")
                .isEqualTo(generation);
    }

    @Test
    void forceLeaderNeedsAQueueWithoutLeader() {
        s.policy(WHEN_SYNCED);
        s.shrink("q", "b");
        s.shrink("q", "c");
        ClusterCommand force = new ClusterCommand.ForceLeader(s.queue("q").incarnation());
        assertThat(s.apply(force).isRefused()).isTrue();
        s.down("a", 1);
        assertThat(s.apply(force)).isEqualTo(Outcome.UPDATED);
        assertThat(s.shape("q")).isEqualTo("c | abc | c | c | ab");
        assertThat(s.delta.promotions()).extracting(Promotion::kind).containsExactly(Promotion.Kind.FORCED);
    }

    @Test
    void aBrokenLeaderIsReplacedByAMemberInSync() {
        assertThat(s.rebuild("q", "a")).isEqualTo(Outcome.UPDATED);
        assertThat(s.shape("q")).isEqualTo("b | abc | bc | abc | ");
        assertThat(s.delta.promotions()).extracting(Promotion::kind).containsExactly(Promotion.Kind.CLEAN);
    }

    @Test
    void aBrokenLeaderWithoutAnotherMemberLeadsANewEpochWithWhatItsDiskHas() {
        s.shrink("q", "b");
        s.shrink("q", "c");
        long generation = s.queue("q").replica(n("a")).generation();
        assertThat(s.rebuild("q", "a")).isEqualTo(Outcome.UPDATED);
        assertThat(s.shape("q")).isEqualTo("a | abc | a | a | bc");
        assertThat(s.queue("q").epoch()).isEqualTo(2);
        assertThat(s.queue("q").lossyEpoch()).isEqualTo(2);
        assertThat(s.queue("q").replica(n("a")).generation()).isEqualTo(generation);
    }

    @Test
    void aTransientQueueIsDeletedWhenItsOnlyReplicaBreaks() {
        s.declare("t", false, "a");
        assertThat(s.rebuild("t", "a")).isEqualTo(Outcome.UPDATED);
        assertThat(s.image.placement(q("t"))).isNull();
        assertThat(s.image.definitions().queue(q("t"))).isNull();
    }
}
