package io.leveret.node.cluster.placement;

import static io.leveret.node.cluster.placement.Scene.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.QueueMoves;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaMove;
import io.leveret.node.runtime.ManualExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Whole rebalances, with the placement controller. The queues have manual synchronisation, so a mirror joins only on request. */
class RebalancerTest {
    private static final class Cluster implements Liveness {
        final Scene scene;
        final InMemoryStore store;
        final PlacementController controller;
        final Set<QueueName> synchronising = new HashSet<>();
        private final ManualExecutor loop = new ManualExecutor();
        boolean isCopying = true;

        Cluster(String nodes, int copies) {
            scene = new Scene(nodes);
            scene.policy(Scene.exactly(copies));
            scene.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.REPLICA_PLACEMENT.flag())));
            store = new InMemoryStore(scene);
            controller = new PlacementController(
                    store,
                    this,
                    loop,
                    loop,
                    PlacementSettings.defaults(Duration.ofSeconds(10)),
                    step -> store.propose(new ClusterCommand.Move(List.of(step))));
            controller.start();
            PlacementSyncTrigger.start(store, loop, synchronising::add, false);
            store.addListener((MetadataListener) (delta, image) -> delta.placements()
                    .forEach(change -> {
                        boolean isRemoval = change.before() != null
                                && change.after() != null
                                && change.after().replicas().size()
                                        < change.before().replicas().size();
                        if (isRemoval) {
                            assertThat(change.after().inSync())
                                    .hasSizeGreaterThanOrEqualTo(Math.min(
                                            copies, change.before().inSync().size()));
                        }
                    }));
        }

        @Override
        public Long seenBoot(NodeName node) {
            return scene.boot(node.value());
        }

        @Override
        public void addChangeListener(Runnable task) {}

        void declare(int count, String nodes) {
            for (int i = 0; i < count; i++) {
                scene.declare("q" + scene.image.placements().size(), nodes);
            }
        }

        void pass(int seconds) {
            for (int i = 0; i < seconds * 50; i++) {
                loop.advanceMillis(20);
                while (store.agree()) {
                    loop.runAll();
                }
                scene.image.placements().values().forEach(this::serve);
            }
        }

        private void serve(QueuePlacement queue) {
            String name = queue.queue().value();
            if (queue.leader() != null && !queue.isOpened()) {
                scene.open(name);
                store.changed();
            } else if (isCopying && isAskedToSync(queue)) {
                for (NodeName each : queue.nodes()) {
                    scene.merged(name, each.value());
                    scene.join(name, each.value());
                    store.changed();
                }
            }
        }

        /** Only the local node has a {@link PlacementSyncTrigger} here. */
        private boolean isAskedToSync(QueuePlacement queue) {
            return queue.isLedBy(store.localNode())
                    ? synchronising.remove(queue.queue())
                    : PlacementPlanner.needsSync(
                            new PlannedLoads(scene.image),
                            queue,
                            scene.mirroring(queue.queue().value()));
        }

        RebalanceTracker begin() {
            CompletableFuture<RebalanceTracker> begun =
                    controller.rebalance(queue -> 1, true).toCompletableFuture();
            pass(1);
            return begun.getNow(null);
        }

        RebalanceProgress after(int seconds, RebalanceTracker run) {
            pass(seconds);
            return run.progress(() -> scene.image);
        }

        RebalancePlan plan() {
            return new RebalancePlanner(() -> Reachability.UNKNOWN).preview(scene.image, queue -> 1, true);
        }

        List<Integer> replicas() {
            return scene.image.nodes().keySet().stream()
                    .map(each -> scene.image.load(each).replicas())
                    .toList();
        }

        List<Integer> inSync() {
            return scene.image.nodes().keySet().stream()
                    .map(node -> (int) scene.image.placements().values().stream()
                            .filter(each -> each.isInSync(node))
                            .count())
                    .toList();
        }

        List<Integer> leaders() {
            return scene.image.nodes().keySet().stream()
                    .map(each -> scene.image.load(each).leaders())
                    .toList();
        }
    }

    private final Cluster three = new Cluster("ABC", 2);

    /** Begins moves from A and B to C, which do not finish. */
    private RebalanceTracker stalled() {
        three.declare(6, "AB");
        three.isCopying = false;
        RebalanceTracker run = three.begin();
        assertThat(three.after(5, run).ended()).isFalse();
        assertThat(three.replicas()).containsExactly(6, 6, 4);
        return run;
    }

    private void assertUndone(RebalanceTracker run) {
        RebalanceProgress progress = three.after(5, run);
        assertThat(progress.ended()).isTrue();
        assertThat(progress.replicasMoved()).isZero();
        assertThat(three.replicas()).containsExactly(6, 6, 0);
        assertThat(three.scene.image.tasks()).isEmpty();
    }

    @Test
    void anEmptyNodeGetsItsShareSomeQueuesAtATime() {
        three.declare(90, "AB");
        RebalanceTracker run = three.begin();
        assertThat(three.scene.image.tasks()).hasSizeLessThanOrEqualTo(Rebalancer.MAX_CONCURRENT_MOVES);
        assertThat(three.after(10, run)).isEqualTo(new RebalanceProgress(60, 60, true, 60, 60, List.of()));
        assertThat(three.replicas()).containsExactly(60, 60, 60);
        assertThat(three.leaders()).containsExactly(30, 30, 30);
    }

    @Test
    void aMoveIsUndoneWhenItsTargetFails() {
        RebalanceTracker run = stalled();
        three.scene.down("C");
        three.store.changed();
        assertUndone(run);
    }

    @Test
    void aCancelledRebalanceLeavesNoReplicaBehind() {
        RebalanceTracker run = stalled();
        CompletableFuture<Integer> cancelled =
                three.controller.cancelRebalance().toCompletableFuture();
        assertUndone(run);
        assertThat(cancelled).isCompletedWithValue(4);
        assertThat(three.after(1, run).cancelled()).isTrue();
        assertThat(three.leaders()).containsExactly(6, 0, 0);
    }

    @Test
    void theMovesEndWithTheNodeThatBeganThem() {
        three.scene.up("D", true);
        three.declare(1, "AB");
        String task =
                new ReplicaMove(three.scene.queue("q0").incarnation(), n("B"), n("C")).taskName(three.scene.image);
        three.isCopying = false;
        three.store.apply(new ClusterCommand.TakeTask(task, n("D"), 1));
        three.pass(2);
        assertThat(three.scene.shape("q0")).isEqualTo("A*Bc");
        three.store.apply(new ClusterCommand.NodeDown(n("D"), 1));
        three.pass(2);
        assertThat(three.scene.shape("q0")).isEqualTo("A*B");
    }

    @Test
    void aSourceThatRestartsKeepsItsReplicaUntilTheTargetIsInSync() {
        stalled();
        three.scene.up("B");
        three.store.changed();
        three.pass(5);
        assertThat(three.replicas()).containsExactly(6, 6, 4);
    }

    @Test
    void aLeaderThatPausesDuringAMoveKeepsItsReplica() {
        stalled();
        three.store.apply(new ClusterCommand.TakeOver(n("A"), 1));
        three.pass(5);
        assertThat(three.leaders()).containsExactly(0, 6, 0);
        assertThat(three.replicas()).containsExactly(6, 6, 4);
    }

    @Test
    void aSecondRebalanceCompletesTheMovesOfTheFirst() {
        stalled();
        RebalanceTracker second = three.begin();
        three.isCopying = true;
        assertThat(three.after(5, second).replicasMoved()).isEqualTo(4);
        assertThat(three.replicas()).containsExactly(4, 4, 4);
    }

    @Test
    void aQueueWithAnUnsynchronisedOrAbandonedReplicaStays() {
        three.declare(6, "AB");
        three.scene.image.placements().keySet().forEach(each -> three.scene.shrink(each.value(), "B"));
        assertThat(three.plan().replicas()).isEmpty();
        three.scene.up("A");
        three.pass(2);
        assertThat(three.scene.queue("q0").abandoned()).isNotEmpty();
        assertThat(three.plan().replicas()).isEmpty();
        assertThat(three.plan().notes()).singleElement().asString().contains("6 queues stay");
        assertThat(three.synchronising).as("synchronisation stays manual").isEmpty();
    }

    @Test
    void noReplicaMovesBeforeAllNodesAreUpgraded() {
        Scene old = new Scene("ABC");
        old.policy(Scene.exactly(2));
        List.of("p", "q", "r").forEach(each -> old.declare(each, "AB"));
        RebalancePlan plan = new RebalancePlanner(() -> Reachability.UNKNOWN).preview(old.image, queue -> 1, true);
        assertThat(plan.replicas()).isEmpty();
        assertThat(plan.leaders()).containsExactly(new QueueMoves("A", "B", 1));
        assertThat(plan.notes()).singleElement().asString().contains("replica_placement");
    }

    @Test
    void aSurplusReplicaGoesAfterARestartOfAllNodes() {
        three.declare(1, "AB");
        three.store.apply(new ClusterCommand.NodeLeaving(n("B"), 1));
        three.pass(1);
        assertThat(three.scene.shape("q0")).isEqualTo("A*bc");
        for (String each : List.of("A", "B", "C")) {
            three.scene.up(each);
            three.store.changed();
        }
        assertThat(three.scene.queue("q0").abandoned()).hasSize(2);
        three.pass(3);
        assertThat(three.scene.shape("q0")).isEqualTo("A*B");
    }

    @Test
    void thePlanComesTrueAndSpreadsEachQueueOverTheZones() {
        List<Integer> gaps = new ArrayList<>();
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            int copies = 1 + seed % 4;
            Cluster six = new Cluster("ABCDEF", copies);
            boolean hasZones = seed % 3 != 0;
            if (hasZones) {
                six.scene.zones("AB", "CD", "EF");
            }
            List<String> used = new ArrayList<>(List.of("A", "B", "C", "E"));
            for (int i = random.nextInt(40); i > 0; i--) {
                Collections.shuffle(used, random);
                six.declare(1, String.join("", used.subList(0, copies)));
            }
            six.store.changed();
            six.pass(1);
            List<Integer> replicas = applied(six.inSync(), six.plan().replicas());
            List<Integer> leaders = applied(six.leaders(), six.plan().leaders());

            RebalanceProgress progress = six.after(15, six.begin());

            assertThat(progress.ended()).as("seed %d", seed).isTrue();
            assertThat(progress.replicasMoved()).as("seed %d", seed).isEqualTo(progress.replicasPlanned());
            assertThat(progress.moved()).as("seed %d", seed).isEqualTo(progress.planned());
            assertThat(six.replicas()).as("seed %d", seed).isEqualTo(replicas);
            assertThat(six.leaders()).as("seed %d", seed).isEqualTo(leaders);
            gaps.add(Collections.max(replicas) - Collections.min(replicas));
            for (QueuePlacement each : six.scene.image.placements().values()) {
                assertThat(each.inSync()).hasSize(copies).isEqualTo(each.nodes());
                assertThat(each.nodes().stream().map(six.scene.image::zone).collect(Collectors.toSet()))
                        .hasSize(hasZones ? Math.min(copies, 3) : 1);
            }
        }
        assertThat(gaps).as("between the fullest and the emptiest node").allMatch(each -> each <= 2);
    }

    private static List<Integer> applied(List<Integer> counts, List<QueueMoves> moves) {
        List<Integer> after = new ArrayList<>(counts);
        for (QueueMoves each : moves) {
            int from = each.from().charAt(0) - 'A';
            int to = each.to().charAt(0) - 'A';
            after.set(from, after.get(from) - each.queues());
            after.set(to, after.get(to) + each.queues());
        }
        return after;
    }
}
