package io.leveret.node.cluster.placement;

import static io.leveret.node.cluster.placement.Scene.all;
import static io.leveret.node.cluster.placement.Scene.exactly;
import static io.leveret.node.cluster.placement.Scene.listed;
import static io.leveret.node.cluster.placement.Scene.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ChangeProposer;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.SecureRandomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How many queues each survivor takes over from a failed node, with the real proposer, controller and rules. */
class SuccessorSpreadTest {
    private static final class Cluster implements Liveness {
        final Scene scene;
        final InMemoryStore store;
        final PlacementController controller;
        final ChangeProposer proposer;
        private final ManualExecutor loop = new ManualExecutor();

        Cluster(String nodes, String locator) {
            scene = new Scene(nodes);
            store = new InMemoryStore(scene);
            enable(Feature.REPLICA_PLACEMENT);
            enable(Feature.DECLARATION_BATCHES);
            proposer = new ChangeProposer(
                    store,
                    new DefaultReplicaSelector(new SecureRandomness(), locator),
                    (command, author) -> store.propose(command));
            controller = new PlacementController(
                    store,
                    this,
                    loop,
                    loop,
                    PlacementSettings.defaults(Duration.ofSeconds(10)),
                    step -> store.propose(new ClusterCommand.Move(List.of(step))));
            controller.start();
        }

        Cluster(String nodes) {
            this(nodes, "client-local");
        }

        @Override
        public Long seenBoot(NodeName node) {
            return scene.boot(node.value());
        }

        @Override
        public void addChangeListener(Runnable task) {}

        void enable(Feature feature) {
            store.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(feature.flag())));
        }

        /** Sets the policy: {@code all}, a number of replicas, or the letters of the listed nodes. */
        void policy(String mode) {
            if (mode.equals("all")) {
                scene.policy(all());
            } else {
                scene.policy(Character.isDigit(mode.charAt(0)) ? exactly(Long.parseLong(mode)) : listed(mode));
            }
            settle();
        }

        void submit(String name) {
            proposer.submit(Scene.declaration(name, Map.of()), "guest");
        }

        void declare(int count) {
            for (int i = 0; i < count; i++) {
                submit("q" + scene.image.placements().size());
                store.agree();
            }
        }

        /** Runs the controller until the metadata is stable. Leaders open their epochs, and mirrors synchronise. */
        void settle() {
            store.changed();
            for (int idle = 0; idle < 30; idle++) {
                Object before = List.of(scene.image.placements(), scene.image.tasks());
                loop.advanceMillis(50);
                while (store.agree()) {
                    loop.runAll();
                }
                scene.image.placements().values().forEach(this::serve);
                idle = before.equals(List.of(scene.image.placements(), scene.image.tasks())) ? idle : 0;
            }
        }

        private void serve(QueuePlacement queue) {
            String name = queue.queue().value();
            if (!queue.isOpened()) {
                scene.open(name);
                store.changed();
            }
            for (NodeName node : queue.nodes()) {
                if (!queue.isInSync(node) && scene.image.isLive(node)) {
                    scene.join(name, node.value());
                    store.changed();
                }
            }
        }

        void restart(String nodes) {
            for (NodeName node : Scene.nodes(nodes)) {
                scene.down(node.value());
                settle();
                start(node.value());
            }
        }

        void start(String nodes) {
            for (NodeName node : Scene.nodes(nodes)) {
                scene.up(node.value());
                settle();
            }
        }

        RebalanceProgress rebalance(boolean includeReplicas) {
            CompletableFuture<RebalanceTracker> run =
                    controller.rebalance(queue -> 1, includeReplicas).toCompletableFuture();
            settle();
            RebalanceProgress progress = run.getNow(null).progress(() -> scene.image);
            assertThat(progress.ended()).isTrue();
            return progress;
        }

        /** Returns how many queues each other node would take over, in the order of their names. */
        List<Integer> sharesOf(String failed) {
            ClusterImage image = scene.image;
            ClusterImage after = image.apply(
                            image.index() + 1, new ClusterCommand.NodeDown(n(failed), scene.boot(failed)))
                    .image();
            Map<NodeName, Integer> shares = new TreeMap<>();
            image.otherLiveNodes(n(failed)).forEach(node -> shares.put(node, 0));
            image.placements().values().stream()
                    .filter(queue -> queue.isLedBy(n(failed)))
                    .forEach(
                            queue -> shares.merge(after.placement(queue.queue()).leader(), 1, Integer::sum));
            return new ArrayList<>(shares.values());
        }

        /** Asserts for each node that the survivors' shares of its queues differ by at most the tolerance. */
        void assertEven(int tolerance) {
            for (NodeName node : scene.image.nodes().keySet()) {
                List<Integer> shares = sharesOf(node.value());
                assertThat(Collections.max(shares) - Collections.min(shares))
                        .as("the queues of %s go to %s", node, shares)
                        .isLessThanOrEqualTo(tolerance);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"ABC, all", "ABC, 2", "ABC, 3", "ABC, CBA", "ABCDE, all", "ABCDE, 3", "ABCDEFGHI, 3"})
    void declaredQueuesSpreadWithEveryLocator(String nodes, String mode) {
        for (String locator : List.of("client-local", "balanced", "random")) {
            Cluster cluster = new Cluster(nodes, locator);
            cluster.policy(mode);
            cluster.declare(100);
            cluster.assertEven(1);
        }
    }

    @Test
    void replicasStayEvenlySpread() {
        Cluster cluster = new Cluster("ABCDEFGHI", "balanced");
        cluster.policy("3");
        cluster.declare(300);
        assertThat(cluster.scene.image.nodes().keySet())
                .allSatisfy(node ->
                        assertThat(cluster.scene.image.load(node).replicas()).isBetween(97, 103));
    }

    @Test
    void quorumQueuesAndMqttSessionsSpreadWithoutAPolicy() {
        Cluster cluster = new Cluster("ABC");
        cluster.enable(Feature.MQTT_SESSIONS);
        for (int i = 0; i < 50; i++) {
            cluster.proposer.submit(Scene.declaration("q" + i, Map.of("x-queue-type", "quorum")), "guest");
            cluster.store.agree();
            cluster.submit("mqtt-subscription-" + i + "qos1");
            cluster.store.agree();
        }
        assertThat(cluster.sharesOf("A")).containsExactly(50, 50);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void concurrentDeclarationsSpread(int clientsPerQueue) {
        Cluster cluster = new Cluster("ABCDE");
        cluster.policy("3");
        for (int i = 0; i < 100 * clientsPerQueue; i++) {
            cluster.submit("q" + i / clientsPerQueue);
        }
        cluster.store.agree();
        assertThat(cluster.sharesOf("A")).containsExactly(25, 25, 25, 25);
    }

    @Test
    void failedDeclarationsDoNotCount() {
        Cluster cluster = new Cluster("ABC");
        cluster.policy("all");
        cluster.store.isDown = true;
        cluster.declare(1);
        cluster.store.isDown = false;
        cluster.declare(1);
        assertThat(cluster.scene.shape("q0")).isEqualTo("A*BC");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 100})
    void concurrentBatchesSpread(int size) {
        Cluster cluster = new Cluster("ABC");
        cluster.policy("all");
        for (int first = 0; first < 100; first += size) {
            cluster.proposer.declareAll(
                    IntStream.range(first, first + size)
                            .<DefinitionChange>mapToObj(i -> Scene.declaration("q" + i, Map.of()))
                            .toList(),
                    "guest");
        }
        cluster.store.agree();
        assertThat(cluster.sharesOf("A")).containsExactly(50, 50);
    }

    @Test
    void eachKindOfQueueSpreadsWhenTwoKindsAreDeclaredInTurn() {
        Cluster cluster = new Cluster("ABC");
        cluster.policy("all");
        cluster.declare(200);
        for (int i = 0; i < 200; i += 2) {
            cluster.store.apply(new ClusterCommand.Define(new DefinitionChange.DeleteQueue(Scene.q("q" + i))));
        }
        assertThat(cluster.sharesOf("A")).allSatisfy(share -> assertThat(share).isBetween(45, 55));
    }

    @Test
    void zonesComeFirst() {
        Cluster cluster = new Cluster("ABCDEFGHI");
        cluster.scene.zones("ABC", "DEF", "GHI");
        cluster.policy("3");
        cluster.declare(120);
        assertThat(cluster.sharesOf("A")).containsExactly(0, 0, 20, 20, 20, 20, 20, 20);
        assertThat(cluster.scene.image.placements().values())
                .allSatisfy(queue ->
                        assertThat(queue.nodes()).map(cluster.scene.image::zone).doesNotHaveDuplicates());
    }

    @Test
    void aMirrorInTheLeadersZoneGetsItsShare() {
        Cluster cluster = new Cluster("ABCDE");
        cluster.scene.zones("AB", "CDE");
        cluster.policy("3");
        cluster.declare(100);
        cluster.assertEven(1);
    }

    @ParameterizedTest
    @CsvSource({"ABC, all", "ABC, 2", "ABC, 3", "ABC, CBA", "ABCDE, all", "ABCDE, 3", "ABCDEFGHI, 3"})
    void mirrorsOfExistingQueuesSpread(String nodes, String mode) {
        for (String locator : List.of("client-local", "balanced")) {
            Cluster cluster = new Cluster(nodes, locator);
            cluster.declare(250);
            cluster.policy(mode);
            cluster.assertEven(1);
        }
    }

    @Test
    void queuesThatAPolicyMovesToOtherNodesSpread() {
        Cluster cluster = new Cluster("ABCD");
        cluster.declare(100);
        cluster.policy("BCD");
        assertThat(cluster.sharesOf("B")).containsExactly(0, 50, 50);
    }

    @Test
    void aDrainSpreadsTheLeaders() {
        Cluster cluster = new Cluster("ABC");
        cluster.policy("all");
        cluster.declare(100);
        cluster.scene.drain("A", true);
        cluster.settle();
        assertThat(cluster.scene.image.load(n("B")).leaders()).isEqualTo(50);
        assertThat(cluster.scene.image.load(n("C")).leaders()).isEqualTo(50);
    }

    @Test
    void anOlderMirrorComesFirstUntilARebalance() {
        Cluster cluster = new Cluster("AB");
        cluster.enable(Feature.SUCCESSOR_BALANCE);
        cluster.policy("all");
        cluster.declare(300);
        cluster.start("C");
        assertThat(cluster.sharesOf("A")).containsExactly(300, 0);
        List<Replica> replicas = cluster.scene.image.placements().values().stream()
                .flatMap(queue -> queue.replicas().stream())
                .toList();

        assertThat(cluster.rebalance(false).notes()).singleElement().asString().contains("for 150 queues");

        cluster.assertEven(0);
        assertThat(cluster.scene.image.placements().values())
                .flatMap(QueuePlacement::replicas)
                .containsExactlyInAnyOrderElementsOf(replicas);
        cluster.store.proposed.clear();
        assertThat(cluster.rebalance(true).notes()).isEmpty();
        assertThat(cluster.store.proposed).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"all, false", "3, false", "3, true", "2, true"})
    void aRebalanceRestoresTheSpreadAfterAFailoverAndARollingRestart(String mode, boolean includeReplicas) {
        Cluster cluster = new Cluster("ABC");
        cluster.enable(Feature.SUCCESSOR_BALANCE);
        cluster.policy(mode);
        cluster.declare(150);
        for (String restarted : List.of("A", "ABC")) {
            cluster.restart(restarted);
            cluster.rebalance(includeReplicas);
            cluster.assertEven(2);
            assertThat(cluster.scene.image.load(n("C")).leaders()).isEqualTo(50);
            cluster.store.proposed.clear();
            cluster.rebalance(includeReplicas);
            assertThat(cluster.store.proposed).as("a second rebalance").isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"AB, C, 2, 0.6", "ABC, DE, 3, 0.32", "ABC, DEFGHI, 3, 0.2"})
    void aRebalanceSpreadsTheSuccessorsOverNewNodes(String nodes, String added, String mode, double maxShare) {
        Cluster cluster = new Cluster(nodes);
        cluster.enable(Feature.SUCCESSOR_BALANCE);
        cluster.policy(mode);
        cluster.declare(60 * (nodes + added).length());
        cluster.start(added);
        cluster.rebalance(true);
        for (NodeName node : Scene.nodes(nodes + added)) {
            assertThat(cluster.scene.image.load(node).leaders()).isEqualTo(60);
            assertThat(cluster.sharesOf(node.value()))
                    .as("the queues of %s", node)
                    .allMatch(share -> share <= 60 * maxShare);
        }
    }

    @Test
    void aRebalanceSwapsTheLeadersOfTwoReplicasIfNothingElseHelps() {
        Cluster cluster = new Cluster("ABC");
        cluster.policy("2");
        for (int i = 0; i < 60; i++) {
            cluster.scene.declare("q" + i, List.of("AB", "BC", "CA").get(i % 3));
        }
        assertThat(cluster.rebalance(false).moved()).isEqualTo(30);
        cluster.assertEven(0);
    }

    @Test
    void anInterruptedRebalanceSaysSo() {
        Cluster cluster = new Cluster("ABC");
        CompletableFuture<RebalanceTracker> run =
                cluster.controller.rebalance(queue -> 1, false).toCompletableFuture();
        cluster.store.agree();
        cluster.store.isDown = true;
        cluster.settle();
        assertThat(run.getNow(null).progress(() -> cluster.scene.image).notes())
                .singleElement()
                .asString()
                .contains("interrupted");
    }

    @Test
    void onlyAnInSyncMirrorOfTheNamedEpochBecomesTheSuccessor() {
        Scene scene = new Scene("ABCDE");
        scene.declare("q", "ABCDE");
        scene.shrink("q", "B");
        QueuePlacement queue = scene.queue("q");
        BiFunction<String, Long, Outcome> set = (node, epoch) -> scene.apply(new ClusterCommand.SetSuccessor(
                List.of(new ClusterCommand.SetSuccessor.Step(queue.incarnation(), n(node), epoch))));

        assertThat(set.apply("A", queue.epoch()).isRefused()).isTrue();
        assertThat(set.apply("B", queue.epoch()).isRefused()).isTrue();
        assertThat(set.apply("Z", queue.epoch()).isRefused()).isTrue();
        assertThat(set.apply("D", queue.epoch() + 1).isRefused()).isTrue();
        assertThat(set.apply("D", queue.epoch()).isRefused()).isFalse();
        assertThat(scene.shape("q")).isEqualTo("A*bDEC");
        scene.down("A");
        assertThat(scene.queue("q").leader()).isEqualTo(n("D"));
    }

    @Test
    void withoutItsFlagARebalanceKeepsTheOrder() {
        Cluster cluster = new Cluster("ABC");
        cluster.policy("all");
        cluster.declare(30);
        assertThat(cluster.rebalance(true).notes()).isEmpty();
        assertThat(cluster.store.proposed).noneMatch(ClusterCommand.SetSuccessor.class::isInstance);
    }
}
