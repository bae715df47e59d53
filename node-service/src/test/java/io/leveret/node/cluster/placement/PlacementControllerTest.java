package io.leveret.node.cluster.placement;

import static io.leveret.node.cluster.placement.Scene.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.VhostName;
import io.leveret.model.control.QueueMoves;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterCommand.AddReplica;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeDown;
import io.leveret.node.runtime.ManualExecutor;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PlacementControllerTest {
    private static final Duration UNSEEN_GRACE = Duration.ofSeconds(10);

    private final Scene scene = new Scene("ABC");
    private final InMemoryStore store = new InMemoryStore(scene);
    private final ManualExecutor loop = new ManualExecutor();
    private final Seen seen = new Seen();
    private final PlacementController controller = new PlacementController(
            store,
            seen,
            loop,
            loop,
            PlacementSettings.defaults(UNSEEN_GRACE),
            step -> store.propose(new ClusterCommand.Move(List.of(step))));

    /** Membership as the test sets it. */
    private static final class Seen implements Liveness {
        final Map<NodeName, Long> boots = new HashMap<>();
        private final List<Runnable> listeners = new ArrayList<>();

        void appears(String node, long boot) {
            boots.put(n(node), boot);
            listeners.forEach(Runnable::run);
        }

        void vanishes(String node) {
            boots.remove(n(node));
            listeners.forEach(Runnable::run);
        }

        @Override
        public @Nullable Long seenBoot(NodeName node) {
            return boots.get(node);
        }

        @Override
        public void addChangeListener(Runnable task) {
            listeners.add(task);
        }
    }

    @BeforeEach
    void start() {
        for (String each : List.of("A", "B", "C")) {
            seen.appears(each, 1);
        }
        controller.start();
        loop.runAll();
    }

    /** Lets time pass. Proposals are applied within a millisecond. */
    private void pass(long millis) {
        for (long i = 0; i < millis; i++) {
            loop.advanceMillis(1);
            while (store.agree()) {
                loop.runAll();
            }
        }
    }

    private void policy(Map<String, Object> keys) {
        scene.policy(keys);
        store.changed();
    }

    private <C extends ClusterCommand> List<C> proposed(Class<C> type) {
        return store.proposed.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Test
    void aQueueWithoutMirrorsGoesOnWhenItsStoppedNodeReturnsWithAnEmptyDisk() {
        scene.declare("q", "A");
        scene.leave("A");
        scene.upWiped("A");
        seen.appears("A", 2);
        assertThat(scene.queue("q").leader()).isNull();
        store.changed();
        pass(200);
        assertThat(scene.shape("q")).isEqualTo("A*");
    }

    @Test
    void whenSyncedWaitsOnlyForAWholeCopyThatCanReturn() {
        policy(Map.of("ha-mode", "all", "ha-promote-on-failure", "when-synced"));
        scene.declare("q", "ABC");
        scene.shrink("q", "B");
        scene.shrink("q", "C");
        scene.down("A");
        store.changed();
        pass(200);
        assertThat(scene.queue("q").leader()).as("A may return").isNull();

        scene.down("C");
        scene.upWiped("A");
        seen.appears("A", 2);
        store.changed();
        pass(200);
        assertThat(scene.queue("q").leader()).as("C may have the most").isNull();

        scene.up("C");
        seen.appears("C", 2);
        store.changed();
        pass(200);
        assertThat(scene.shape("q")).isEqualTo("abC*");
        assertThat(scene.queue("q").abandoned()).contains(n("B"));
    }

    @Test
    void aPolicyIsAppliedStepByStep() {
        scene.declare("q", "A");
        policy(Scene.listed("BC"));
        pass(200);
        assertThat(scene.shape("q")).isEqualTo("A*bc");
        scene.join("q", "C");
        store.changed();
        pass(200);
        assertThat(scene.shape("q")).isEqualTo("AbC*");
        scene.open("q");
        store.changed();
        scene.join("q", "B");
        store.changed();
        pass(200);
        assertThat(scene.shape("q")).isEqualTo("BC*");
    }

    @Test
    void manyQueuesShareOneCommandWithOneStepEach() {
        for (int i = 0; i < PlacementController.MAX_IN_FLIGHT_ADDS; i++) {
            scene.declare("q" + i, "A");
        }
        policy(Scene.all());
        pass(100);
        List<AddReplica> adds = proposed(AddReplica.class);
        assertThat(adds).hasSizeLessThan(8);
        for (AddReplica each : adds) {
            assertThat(each.steps().stream().map(AddReplica.Step::incarnation)).doesNotHaveDuplicates();
        }
        pass(200);
        assertThat(scene.image.load(n("B")).replicas()).isEqualTo(PlacementController.MAX_IN_FLIGHT_ADDS);
        assertThat(scene.image.load(n("C")).replicas()).isEqualTo(PlacementController.MAX_IN_FLIGHT_ADDS);
    }

    @Test
    void mirrorsAreAddedInBatches() {
        for (int i = 0; i < PlacementController.MAX_IN_FLIGHT_ADDS + 300; i++) {
            scene.declare("q" + i, "A");
        }
        policy(Scene.all());
        loop.advanceMillis(2_000);
        int steps = proposed(AddReplica.class).stream()
                .mapToInt(each -> each.steps().size())
                .sum();
        assertThat(steps).isEqualTo(PlacementController.MAX_IN_FLIGHT_ADDS);
        pass(500);
        assertThat(scene.image.load(n("B")).replicas()).isEqualTo(PlacementController.MAX_IN_FLIGHT_ADDS + 300);
        assertThat(scene.image.load(n("C")).replicas()).isEqualTo(PlacementController.MAX_IN_FLIGHT_ADDS + 300);
    }

    @Test
    void allQueuesAreVisitedEvenIfTheyExceedOneRound() {
        policy(Scene.exactly(2));
        pass(100);
        int queues = PlacementController.MAX_DIRTY_QUEUES + 10;
        for (int i = 0; i < queues; i++) {
            scene.declare("q" + i, "A");
            store.changed();
        }
        pass(3_000);
        assertThat(scene.image.load(n("B")).replicas()
                        + scene.image.load(n("C")).replicas())
                .isEqualTo(queues);
        assertThat(scene.image.load(n("B")).replicas()).isEqualTo(queues / 2);
    }

    @Test
    void aSweepGoesOnAfterANameOfTheGreatestLength() {
        store.isRaftLeader = false;
        for (int i = 0; i <= PlacementController.QUEUES_PER_PASS; i++) {
            scene.declare("q".repeat(251) + (1_000 + i), "A");
        }
        policy(Scene.all());
        pass(100);
        store.isRaftLeader = true;
        pass(2_000);
        assertThat(scene.image.load(n("B")).replicas()).isEqualTo(PlacementController.QUEUES_PER_PASS + 1);
        assertThat(scene.image.placements(new VhostName("!".repeat(255)))).isEmpty();
    }

    @Test
    void onlyTheNodeThatLeadsRaftProposes() {
        store.isRaftLeader = false;
        scene.declare("q", "A");
        policy(Scene.all());
        seen.vanishes("C");
        pass(3_000);
        assertThat(store.proposed).isEmpty();

        store.isRaftLeader = true;
        pass(150);
        assertThat(proposed(NodeDown.class))
                .as("it has watched the members all the time")
                .containsExactly(new NodeDown(n("C"), 1));
        pass(1_000);
        assertThat(scene.shape("q")).isEqualTo("A*b");
    }

    @Test
    void afterAnUnknownOutcomeTheQueueIsCheckedAgain() {
        scene.declare("q", "A");
        store.isDown = true;
        policy(Scene.exactly(2));
        pass(2_000);
        assertThat(store.proposed).as("with pauses in between").hasSizeBetween(3, 6);
        store.isDown = false;
        pass(1_000);
        assertThat(scene.shape("q")).isEqualTo("A*b");
    }

    @Test
    void aRefusedStepIsPlannedAnew() {
        scene.declare("q", "AB");
        policy(Scene.all());
        loop.advanceMillis(50);
        assertThat(proposed(AddReplica.class)).hasSize(1);
        scene.shrink("q", "B");
        store.changed();
        pass(100);
        assertThat(proposed(AddReplica.class)).hasSize(2);
        assertThat(scene.shape("q")).isEqualTo("A*bc");
    }

    @Test
    void theRegularCheckFindsUnreportedChanges() {
        pass(10);
        scene.declare("q", "A");
        scene.policy(Scene.all());
        pass(5_000);
        assertThat(store.proposed).isEmpty();
        pass(30_000);
        assertThat(scene.shape("q")).isEqualTo("A*bc");
    }

    @Test
    void aClosedControllerProposesNothing() {
        controller.close();
        scene.declare("q", "A");
        policy(Scene.all());
        seen.vanishes("C");
        pass(40_000);
        assertThat(store.proposed).isEmpty();
    }

    @Test
    void aNodeWhoseConnectionsCloseIsReportedDownAtOnce() {
        scene.declare("q", "CAB");
        seen.vanishes("C");
        pass(1);
        assertThat(scene.image.isLive(n("C"))).isFalse();
        assertThat(scene.queue("q").leader()).isEqualTo(n("A"));
    }

    @Test
    void aRestartedProcessEndsItsRecordedBoot() {
        seen.appears("C", 2);
        pass(1);
        assertThat(proposed(NodeDown.class)).containsExactly(new NodeDown(n("C"), 1));
        scene.up("C");
        store.changed();
        pass(20_000);
        assertThat(proposed(NodeDown.class)).hasSize(1);
        assertThat(scene.image.isLive(n("C"))).isTrue();
    }

    @Test
    void aNodeThatWasNeverSeenGetsTimeToStart() {
        scene.up("D");
        store.changed();
        pass(UNSEEN_GRACE.toMillis() - 1_000);
        assertThat(store.proposed).isEmpty();
        pass(2_000);
        assertThat(proposed(NodeDown.class)).containsExactly(new NodeDown(n("D"), 1));
    }

    @Test
    void aNodeThatReturnsWithoutBeingSeenIsReportedLessAndLessOften() {
        seen.vanishes("C");
        long[] reported = new long[40];
        for (int second = 0; second < 600; second++) {
            pass(1_000);
            int reports = proposed(NodeDown.class).size();
            if (!scene.image.isLive(n("C"))) {
                reported[reports] = second;
                store.apply(new ClusterCommand.NodeUp(n("C"), 1, new UUID('C', 0), NodeRole.BROKER, Set.of()));
            }
        }
        assertThat(proposed(NodeDown.class)).hasSize(5);
        assertThat(reported[3] - reported[2]).isGreaterThan(reported[2] - reported[1]);
        seen.appears("C", 1);
        pass(1);
        seen.vanishes("C");
        pass(1);
        assertThat(proposed(NodeDown.class))
                .as("seen again, so reported without delay")
                .hasSize(6);
    }

    @Test
    void aNodeThatWakesUpAsksTheMajorityBeforeItReportsOthersDown() {
        seen.vanishes("B");
        seen.vanishes("C");
        loop.advanceMillis(50);
        store.isRaftLeader = false;
        pass(1_000);
        assertThat(store.proposed).isEmpty();

        store.isRaftLeader = true;
        loop.advanceMillis(150);
        seen.appears("B", 1);
        seen.appears("C", 1);
        pass(1_000);
        assertThat(store.proposed).as("they had returned before the answer").isEmpty();
    }

    /** Leaves this node alone for longer than net_ticktime, and makes it the Raft leader when the partition ends. */
    private void returnFromPartitionAsRaftLeader() {
        store.isRaftLeader = false;
        store.hasMajority = false;
        seen.vanishes("B");
        seen.vanishes("C");
        pass(12_000);
        store.isRaftLeader = true;
        store.hasMajority = true;
    }

    @Test
    void aNodeThatWasCutOffAndLeadsRaftGivesTheOthersTimeToBeSeen() {
        returnFromPartitionAsRaftLeader();
        pass(1_000);
        seen.appears("B", 1);
        pass(5_000);
        seen.appears("C", 1);
        pass(30_000);
        assertThat(proposed(NodeDown.class)).isEmpty();
    }

    @Test
    void aNodeThatDiedDuringThePartitionIsReportedAfterTheGrace() {
        returnFromPartitionAsRaftLeader();
        seen.appears("B", 1);
        pass(UNSEEN_GRACE.toMillis() + 200);
        assertThat(proposed(NodeDown.class)).containsExactly(new NodeDown(n("C"), 1));
    }

    @Test
    void aNodeThatAnswersRaftIsAliveThoughNobodySeesIt() {
        returnFromPartitionAsRaftLeader();
        store.answering.add(n("C"));
        seen.appears("B", 1);
        pass(60_000);
        assertThat(proposed(NodeDown.class)).isEmpty();
        store.answering.clear();
        pass(UNSEEN_GRACE.toMillis() + 200);
        assertThat(proposed(NodeDown.class)).containsExactly(new NodeDown(n("C"), 1));
    }

    @Test
    void aNodeThatWasReportedByAnotherOneIsNotReportedAgainBeforeItIsSeen() {
        store.isRaftLeader = false;
        seen.vanishes("C");
        pass(1_000);
        scene.down("C");
        store.changed();
        pass(1_000);
        store.apply(new ClusterCommand.NodeUp(n("C"), 1, new UUID('C', 0), NodeRole.BROKER, Set.of()));
        store.isRaftLeader = true;
        pass(5_000);
        assertThat(proposed(NodeDown.class)).isEmpty();
    }

    @Test
    void withoutAMajorityNoNodeIsReportedDown() {
        store.hasMajority = false;
        seen.vanishes("B");
        seen.vanishes("C");
        pass(5_000);
        assertThat(store.proposed).isEmpty();
    }

    @Test
    void queuesSpreadAsSoonAsTheirNodesAnnounceZones() {
        policy(Scene.exactly(2));
        scene.declare("q", "AB");
        pass(2_000);
        scene.zones("AB", "C");
        store.changed();
        pass(100);
        assertThat(scene.shape("q")).isEqualTo("A*Bc");
    }

    @Test
    void rebalanceMovesThePlannedLeaders() {
        policy(Scene.all());
        for (int i = 0; i < 9; i++) {
            scene.declare(i < 6 ? "a" + i : "b" + i, "ABC");
        }
        var moved = controller
                .rebalance(queue -> queue.value().startsWith("a") ? 1 : 0, false)
                .toCompletableFuture();
        pass(30);
        assertThat(moved.thenApply(each -> each.progress(() -> scene.image)))
                .isCompletedWithValue(new RebalanceProgress(4, 4, true, 0, 0, List.of()));
        assertThat(scene.image.load(n("A")).leaders()).isEqualTo(5);
        assertThat(scene.image.load(n("B")).leaders()).isEqualTo(2);
    }

    @Test
    void theForecastOfARebalanceComesTrue() {
        policy(Scene.all());
        for (int i = 0; i < 9; i++) {
            scene.declare("a" + i, "ABC");
        }
        RebalancePlanner forecast = new RebalancePlanner(() -> Reachability.UNKNOWN);
        assertThat(forecast.preview(scene.image, queue -> 1, false).leaders())
                .containsExactly(
                        new QueueMoves(n("A").value(), n("B").value(), 3),
                        new QueueMoves(n("A").value(), n("C").value(), 3));
        var moved = controller.rebalance(queue -> 1, false).toCompletableFuture();

        pass(30);
        assertThat(moved.thenApply(each -> each.progress(() -> scene.image)))
                .isCompletedWithValue(new RebalanceProgress(6, 6, true, 0, 0, List.of()));
        assertThat(scene.image.load(n("B")).leaders()).isEqualTo(3);
        assertThat(scene.image.load(n("C")).leaders()).isEqualTo(3);
    }

    @Test
    void aQueueThatCannotBePlannedStaysAsItIsAndTheOthersGetTheirMirrors() {
        Map<String, Object> unreadable = new AbstractMap<>() {
            @Override
            public Set<Entry<String, Object>> entrySet() {
                throw new IllegalStateException("broken by the test");
            }
        };
        scene.apply(new ClusterCommand.Declare(Scene.declaration("bad", unreadable), Scene.nodes("AB")));
        scene.declare("good", "A");
        policy(Map.of("ha-mode", "all"));
        pass(500);
        controller.moveLeadersToLocalNode(List.of(Scene.q("bad")));

        assertThat(scene.queue("good").nodes()).hasSize(3);
        assertThat(scene.queue("bad").nodes()).isEqualTo(Scene.nodes("AB"));
        assertThat(controller.failures()).containsOnlyKeys(Scene.q("bad"));
        assertThat(controller.failures().get(Scene.q("bad")))
                .contains("mirrors are unchanged", "IllegalStateException");

        store.apply(new ClusterCommand.Define(new DefinitionChange.DeleteQueue(Scene.q("bad"))));
        pass(1);
        assertThat(controller.failures()).isEmpty();
    }
}
