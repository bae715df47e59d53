package io.leveret.node.cluster.placement;

import static io.leveret.node.cluster.placement.Scene.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leader moves in a partial partition, from link reports to the placement controller, which runs on node A. */
class BrokenLinkPlacementTest {
    private static final class Cluster implements Liveness {
        final Scene scene;
        final SimulatedLinks links;
        final InMemoryStore store;
        final PlacementController controller;
        /** Each leader change, such as "B>A". */
        final List<String> moves = new ArrayList<>();

        private final ManualExecutor loop = new ManualExecutor();
        private final ReachabilityTracker tracker = new ReachabilityTracker();
        boolean areLeadersResponding = true;

        Cluster(String nodes) {
            scene = new Scene(nodes);
            links = new SimulatedLinks(scene);
            store = new InMemoryStore(scene);
            store.addListener((MetadataListener)
                    (delta, image) -> delta.promotions().forEach(move -> moves.add(move.from() + ">" + move.to())));
            controller = new PlacementController(
                    store, this, loop, loop, PlacementSettings.defaults(Duration.ofSeconds(10)), this::handOver);
            controller.start();
        }

        private void handOver(ClusterCommand.Move.Step step) {
            if (areLeadersResponding) {
                store.propose(new ClusterCommand.Move(List.of(step)));
            }
        }

        @Override
        public Long seenBoot(NodeName node) {
            return scene.boot(node.value());
        }

        @Override
        public void addChangeListener(Runnable task) {}

        /** Runs past two periodic checks of all queues. */
        List<String> settle() {
            return runSeconds(65);
        }

        List<String> runSeconds(int seconds) {
            for (int second = 0; second < seconds; second++) {
                controller.setReachability(tracker.onRound(scene.image, links.runRound(n("A"))));
                for (int i = 0; i < 50; i++) {
                    loop.advanceMillis(20);
                    while (store.agree()) {
                        loop.runAll();
                    }
                }
                for (QueuePlacement queue : scene.image.placements().values()) {
                    if (!queue.isOpened()) {
                        scene.open(queue.queue().value());
                        store.changed();
                    }
                }
            }
            return moves;
        }
    }

    /** Returns a healthy cluster with queues q0, q1 and so on. The first of a queue's nodes leads it. */
    private static Cluster start(String nodes, Map<String, Object> policy, String... queues) {
        Cluster cluster = new Cluster(nodes);
        cluster.links.enableFlag();
        cluster.scene.policy(policy);
        for (int i = 0; i < queues.length; i++) {
            cluster.scene.declare("q" + i, queues[i]);
        }
        assertThat(cluster.runSeconds(5)).isEmpty();
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(strings = {"BCA", "ACB", "ABC"})
    void leadersOfBothEndsMoveToTheThirdNodeAndStayAfterTheRepair(String nodes) {
        Cluster cluster = start("ABC", Scene.all(), "ABC", "BCA", "CAB");
        cluster.links.cut(nodes.substring(0, 2));
        assertThat(cluster.runSeconds(4))
                .containsExactlyInAnyOrder(
                        nodes.charAt(0) + ">" + nodes.charAt(2), nodes.charAt(1) + ">" + nodes.charAt(2));
        for (int flap = 0; flap < 3; flap++) {
            cluster.links.repair();
            assertThat(cluster.settle()).hasSize(2);
            cluster.links.cut(nodes.substring(0, 2));
            assertThat(cluster.settle()).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void staggeredRecoveryMovesLeadersOnlyIfOneLinkStaysBroken(boolean staysBroken) {
        Cluster cluster = start("ABC", Scene.all(), "BCA", "CAB");
        cluster.links.silence("AC", "BC");
        cluster.runSeconds(3);
        cluster.links.cut("AC", "BC");
        cluster.runSeconds(5);
        // Flapping links carry requests again before they stop being reported.
        cluster.links.repair();
        cluster.links.reportBroken("AC", "BC", "CA", "CB");
        assertThat(cluster.runSeconds(15)).isEmpty();

        cluster.links.repair();
        cluster.links.reportBroken("BC", "CB");
        cluster.runSeconds(3);
        if (!staysBroken) {
            cluster.links.repair();
        }

        assertThat(cluster.runSeconds(6)).hasSize(staysBroken ? 2 : 0);
    }

    @Test
    void reportFromOneEndOverridesResponses() {
        Cluster cluster = start("ABC", Scene.all(), "BCA", "CAB");
        cluster.links.reportBroken("BC");
        assertThat(cluster.settle()).containsExactly("B>A", "C>A");
    }

    @Test
    void unknownLinkIsNeitherBrokenNorWorking() {
        Cluster cluster = start("ABCD", Scene.listed("BD"), "BD");
        cluster.links.silence("BC", "CD");
        assertThat(cluster.settle()).isEmpty();
        cluster.links.cut("BC");
        assertThat(cluster.settle()).isEmpty();
        cluster.links.repair();
        cluster.links.cut("BC");
        assertThat(cluster.runSeconds(6)).containsExactly("B>D");
    }

    @Test
    void failedNodeThatOnlyOnePeerHasReportedMovesNoLeader() {
        Cluster cluster = start("ABC", Scene.all(), "BCA", "CAB");
        cluster.links.silence("AC", "BC");
        cluster.links.reportBroken("BC");
        assertThat(cluster.settle()).isEmpty();
    }

    @Test
    void nothingIsRequestedOrMovedUntilAllNodesAreUpgraded() {
        Cluster cluster = new Cluster("ABC");
        cluster.scene.policy(Scene.all());
        cluster.scene.declare("q", "ABC");
        cluster.links.cut("AB");
        assertThat(new LinkTracker(n("A")).peers(cluster.scene.image)).isEmpty();
        assertThat(cluster.settle()).isEmpty();
        cluster.links.enableFlag();
        assertThat(cluster.settle()).containsExactly("A>C");
    }

    @Test
    void leaderWaitsForTheMirrorToSynchronise() {
        Cluster cluster = start("ABC", Scene.all(), "BCA");
        cluster.scene.shrink("q0", "A");
        cluster.links.cut("BC");
        cluster.settle();
        assertThat(cluster.store.proposed).isEmpty();
        cluster.scene.join("q0", "A");
        cluster.store.changed();
        assertThat(cluster.runSeconds(1)).containsExactly("B>A");
    }

    @Test
    void queueWithoutAReachableReplicaIsUnchanged() {
        for (Cluster cluster : List.of(
                start("ABC", Scene.exactly(2), "BC"),
                start("ABC", Scene.listed("BC"), "BC"),
                start("ABC", Map.of("max-length", 1L), "B"))) {
            cluster.links.cut("BC");
            cluster.settle();
            assertThat(cluster.store.proposed).isEmpty();
        }
    }

    @Test
    void replicaOutsideThePolicyIsNotPromoted() {
        Cluster cluster = start("ABC", Scene.all(), "BCA");
        cluster.scene.shrink("q0", "C");
        cluster.scene.policy(Scene.listed("BC"));
        cluster.links.cut("BC");
        assertThat(cluster.settle()).isEmpty();
        assertThat(cluster.scene.shape("q0")).isEqualTo("B*cA");
    }

    @Test
    void drainTakesPrecedence() {
        Cluster cluster = start("ABC", Scene.all(), "BCA");
        cluster.links.cut("BC");
        cluster.settle();
        cluster.scene.drain("A", true);
        assertThat(cluster.settle()).containsExactly("B>A", "A>B");
        cluster.scene.drain("A", false);
        assertThat(cluster.settle()).containsExactly("B>A", "A>B", "B>A");
    }

    @Test
    void drainAndPolicyChangeAvoidTheEndsOfTheLink() {
        Cluster cluster = start("ABCDE", Scene.all(), "ABCDE");
        cluster.links.cut("BC");
        cluster.settle();
        cluster.scene.drain("A", true);
        assertThat(cluster.settle()).containsExactly("A>D");
        cluster.scene.policy(Scene.listed("BCE"));
        assertThat(cluster.settle()).containsExactly("A>D", "D>E");
    }

    @Test
    void rebalanceAndReviveWaitForTheRepair() {
        Cluster cluster = start("ABC", Scene.exactly(2), "AB", "AB", "AB", "AC", "AC", "AC");
        cluster.scene.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.REPLICA_PLACEMENT.flag())));
        cluster.links.cut("BC");
        cluster.settle();
        cluster.controller.rebalance(queue -> 1, true);
        cluster.controller.moveLeaders(List.of(Scene.q("q0")), n("B"));
        cluster.settle();
        assertThat(cluster.store.proposed).isEmpty();

        cluster.links.repair();
        cluster.settle();
        cluster.controller.rebalance(queue -> 1, false);
        assertThat(cluster.settle()).containsOnly("A>B", "A>C");
    }

    @Test
    void linksToAWitnessAreIgnored() {
        Cluster cluster = start("ABC", Scene.all(), "BCA");
        cluster.scene.up("W", true);
        cluster.links.cut("BW");
        assertThat(cluster.settle()).isEmpty();
        cluster.links.cut("BC", "AW");
        assertThat(cluster.settle()).containsExactly("B>A");
    }

    @Test
    void quorumQueueDeclaredDuringThePartitionMovesAndKeepsItsMembers() {
        Cluster cluster = start("ABCDE", Map.of("max-length", 1L));
        cluster.links.cut("BE");
        cluster.settle();
        cluster.store.apply(new ClusterCommand.Declare(
                Scene.declaration("q", Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 3L)),
                Scene.nodes("BEC")));
        assertThat(cluster.runSeconds(1)).containsExactly("B>C");
        cluster.settle();
        assertThat(cluster.scene.shape("q")).isEqualTo("BEC*");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thousandQueuesMoveTogetherAndSpreadEvenly(boolean areLeadersResponding) {
        Cluster cluster =
                start("ABCDE", Scene.all(), Collections.nCopies(1_000, "BCADE").toArray(String[]::new));
        cluster.areLeadersResponding = areLeadersResponding;
        cluster.links.cut("BC");
        assertThat(cluster.runSeconds(8)).hasSize(1_000);
        assertThat(cluster.settle()).hasSize(1_000);
        assertThat(Scene.nodes("ADE"))
                .allSatisfy(node ->
                        assertThat(cluster.scene.image.load(node).leaders()).isBetween(333, 334));
    }

    @Test
    void planningConvergesWithZonesDrainsPoliciesAndReplicaMoves() {
        for (int seed = 0; seed < 3_000; seed++) {
            Random random = new Random(seed);
            Scene scene = randomScene(random);
            SimulatedLinks links = new SimulatedLinks(scene);
            links.enableFlag();
            links.cut(pick(random, 2), pick(random, 2));
            for (int round = 0; round < 5; round++) {
                links.runRound(n("A"));
            }
            Reachability reachability = Reachability.of(scene.image, links.runRound(n("A")));
            List<NodeName> leaders = new ArrayList<>();
            for (int steps = 0; ; steps++) {
                assertThat(steps).as("seed %d", seed).isLessThan(20);
                PlacementStep step = PlacementPlanner.nextStep(
                        new PlannedLoads(scene.image, reachability), scene.queue("q"), scene.mirroring("q"));
                if (step == null) {
                    break;
                }
                assertThat(scene.take("q", step).isRefused())
                        .as("seed %d", seed)
                        .isFalse();
                if (step instanceof PlacementStep.Lead lead) {
                    leaders.add(lead.node());
                    scene.open("q");
                } else if (step instanceof PlacementStep.Add add && random.nextBoolean()) {
                    scene.join("q", add.node().value());
                }
            }
            assertThat(leaders).as("seed %d", seed).doesNotHaveDuplicates();
        }
    }

    private static Scene randomScene(Random random) {
        Scene scene = new Scene("ABCDE");
        if (random.nextBoolean()) {
            scene.zones("AB", "CD", "E");
        }
        int count = 1 + random.nextInt(4);
        scene.policy(List.of(Scene.all(), Scene.exactly(count), Scene.listed(pick(random, count)))
                .get(random.nextInt(3)));
        scene.declare("q", pick(random, 1 + random.nextInt(5)));
        scene.drain(pick(random, 1), random.nextBoolean());
        if (random.nextBoolean()) {
            List<NodeName> ends = Scene.nodes(pick(random, 2));
            String task =
                    new ReplicaMove(scene.queue("q").incarnation(), ends.get(0), ends.get(1)).taskName(scene.image);
            scene.apply(new ClusterCommand.TakeTask(Objects.requireNonNull(task), n("A"), 1));
        }
        return scene;
    }

    private static String pick(Random random, int count) {
        List<NodeName> nodes = new ArrayList<>(Scene.nodes("ABCDE"));
        Collections.shuffle(nodes, random);
        return Scene.letters(nodes.subList(0, count));
    }
}
