package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.LoggedLines;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.spi.MemberControl.ResetMode;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.ErrorLines;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

/** Nodes enter and leave a cluster. */
class ClusteringTest extends WholeNodesTest {
    @Test
    void twoOfThreeNodesLeaveAtOnceAndJoinAgainWithoutTheLossOfAMirroredMessage() throws Exception {
        Node a = new Node("a", Map.of());
        Node c = new Node("c", Map.of(), a);
        Node b = new Node("b", Map.of("LEVERET_JOIN", a.address.control()));
        Future<?> boot = threads.submit(c.process::boot);
        await().until(() -> c.process.state().equals("starting"));
        c.process.stopBroker();
        atOnce(NodeProcess::startBroker, a, b, c);
        assertThat(boot)
                .as("a stop during the first start does not end the process")
                .succeedsWithin(Duration.ofSeconds(40));
        a.awaitMembers("a", "b", "c");
        b.fill("ha.orders");
        c.fill("lonely");
        // The mirrors come after the messages, and the policy does not synchronise them.
        a.store()
                .submit(new DefinitionChange.PutPolicy(new PolicyDefinition(
                        new VhostName("/"), "ha", "^ha", ApplyTo.QUEUES, 0, Map.of("ha-mode", "all"))))
                .toCompletableFuture()
                .get();
        assertThatThrownBy(() -> b.process.memberControl().reset(ResetMode.SAVING))
                .hasMessageContaining("must be stopped");

        Queue<QueueName> lost = new ConcurrentLinkedQueue<>();
        atOnce(
                each -> {
                    each.stopBroker();
                    lost.addAll(each.memberControl().reset(ResetMode.SAVING).deletedQueues());
                },
                b,
                c);
        a.awaitMembers("a");
        assertThat(lost).containsExactly(QueueName.of("/", "lonely"));

        atOnce(
                each -> {
                    assertThat(each.memberControl().join(a.address.control(), ResetMode.SAVING))
                            .isPresent();
                    each.startBroker();
                },
                b,
                c);
        b.awaitMembers("a", "b", "c");

        // The founder is not needed any more, either.
        a.process.stopBroker();
        assertThat(a.process.memberControl().join(b.address.control(), ResetMode.SAVING))
                .as("a member already")
                .isEmpty();
        a.process.memberControl().reset(ResetMode.SAVING);
        c.awaitMembers("b", "c");
        c.expectAll("ha.orders");
    }

    @Test
    void aLeavingNodeComesBackForAQueueWhoseMirrorFailsDuringTheHandover() throws Exception {
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of(), a);
        Node c = new Node("c", Map.of(), a);
        atOnce(NodeProcess::startBroker, a, b, c);
        c.fill("orders");
        a.ask("PUT", "/policies/%2F/ha", "{'pattern':'','definition':{'ha-mode':'nodes','ha-params':['a','c']}}");
        await().until(() -> b.store().cluster().load(a.address.name()).replicas() == 1);
        Future<?> reset;
        try (Connection connection = b.connect();
                LoggedLines log = new LoggedLines()) {
            // The handover waits a second for this consumer, which never acks.
            connection.createChannel().basicConsume("orders", false, (tag, delivery) -> {}, tag -> {});
            c.process.stopBroker();
            reset = threads.submit(() -> c.process.memberControl().reset(ResetMode.SAVING));
            log.await("so it hands its leaders over");
            a.store().suspend(true);
            await().until(() -> a.process.state().equals("paused"));
            b.store()
                    .propose(new ClusterCommand.NodeDown(
                            a.address.name(), a.store().boot()));
            await().until(() -> reset.isDone() || log.has("it stays in the cluster until"));
        }
        a.store().suspend(false);

        assertThat(reset).succeedsWithin(Duration.ofSeconds(60));
        b.awaitMembers("a", "b");
        b.expectAll("orders");
    }

    @Test
    void aNodeThatStartsAloneAfterAForcedResetIsNotMixedUpWithItsFormerCluster() throws Exception {
        ErrorLines.expect("serves another cluster");
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of(), a);
        Node c = new Node("c", Map.of(), a);
        atOnce(NodeProcess::startBroker, a, b, c);
        a.fill("wiped");
        a.process.stopBroker();
        a.process.memberControl().reset(ResetMode.FORCED);

        try (LoggedLines log = new LoggedLines()) {
            a.process.startBroker();
            a.fill("own");
            b.fill("theirs");
            log.await("member a serves another cluster");
            log.await("counts this node as a member, but this node serves another cluster");
        }
        a.awaitMembers("a");
        assertThat(a.store().cluster().placements()).containsOnlyKeys(QueueName.of("/", "own"));

        a.process.stopBroker();
        a.process.memberControl().join(c.address.control(), ResetMode.SAVING);
        a.process.startBroker();
        a.expectAll("theirs");
        await().until(() ->
                b.store().cluster().placement(QueueName.of("/", "wiped")).isOpened());
        b.fill("wiped");
        b.expectAll("wiped");

        // A node that was forgotten can be reset, although no majority talks to it.
        c.process.stopBroker();
        await().until(() -> !b.store().cluster().isLive(c.address.name()));
        b.store().propose(new ClusterCommand.ForgetNode(c.address.name()));
        b.awaitMembers("a", "b");
        assertThat(c.process.memberControl().reset(ResetMode.SAVING).deletedQueues())
                .isEmpty();
    }

    @Test
    void theExpectedMajorityFoundsAClusterAndTheLastNodeJoinsLater() throws Exception {
        Map<String, String> settings = Map.of("LEVERET_EXPECTED_NODES", "2", "LEVERET_NET_TICKTIME", "5");
        Node late = new Node("a", settings);
        Node b = new Node("b", settings);
        Node c = new Node("c", settings);
        for (Node each : nodes) {
            each.environment.put("LEVERET_INITIAL_MEMBERS", late.address + "," + b.address + "," + c.address);
            each.configureAgain();
        }
        atOnce(NodeProcess::startBroker, b, c);
        b.awaitMembers("b", "c");
        b.fill("orders");

        late.process.startBroker();
        late.awaitMembers("a", "b", "c");
        late.expectAll("orders");
    }

    @Test
    void aNodeSaysThatItsPartnerAndItsSettingsBelongToAnotherCluster() throws Exception {
        ErrorLines.expect("serves another cluster");
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of(), a);
        atOnce(NodeProcess::startBroker, a, b);
        b.process.stopBroker();
        a.store().suspend(true);
        await().until(() -> a.process.state().equals("paused"));
        a.process.stopBroker();
        a.process.memberControl().reset(ResetMode.FORCED);
        a.process.startBroker();

        b.environment.put("LEVERET_INITIAL_MEMBERS", b.address + ",z=nowhere.invalid");
        NodeProcess misled = b.newProcess();
        try (LoggedLines log = new LoggedLines()) {
            Future<?> start = threads.submit(misled::startBroker);
            log.await("the settings name other nodes, but the data of this node belongs to the cluster of [a, b]");
            log.await("a belongs to another cluster than this node");
            assertThat(start).isNotDone();
        } finally {
            misled.stopBroker();
        }
    }

    @Test
    void aWitnessKeepsOneOfTwoNodesGoingAndTheOtherIsForgottenOnlyWithConsent() throws Exception {
        Node witness = new Node("w", Map.of("LEVERET_ROLE", "witness", "LEVERET_DISK_FREE_LIMIT", "1000000GB"));
        Node a = new Node("a", Map.of(), witness);
        Node b = new Node("b", Map.of(), witness);
        atOnce(NodeProcess::startBroker, witness, a, b);
        await().until(() -> a.store().isRaftLeader() || b.store().isRaftLeader());
        assertThatThrownBy(witness::connect).isInstanceOf(ConnectException.class);
        b.fill("lonely");
        b.fill("ha.early");
        a.ask("PUT", "/policies/%2F/ha", "{'pattern':'^ha','definition':{'ha-mode':'all'}}");
        b.fill("ha.orders");
        await().until(() -> a.store().cluster().load(a.address.name()).replicas() == 2);
        assertThat(a.store().cluster().load(witness.address.name()).replicas()).isZero();

        witness.ask("PUT", "/node/maintenance", "");
        assertThat(witness.store().cluster().isDraining(witness.address.name())).isTrue();
        witness.process.stopBroker();
        witness.process.startBroker();
        assertThat(witness.store().cluster().isDraining(witness.address.name()))
                .as("a restart ends the maintenance")
                .isFalse();

        b.process.stopBroker();
        a.expectAll("ha.orders");
        b.environment.put("LEVERET_ROLE", "witness");
        assertThatThrownBy(b.newProcess()::startBroker).hasMessageContaining("holds queues");

        assertThat(a.ask("DELETE", "/nodes/b", "").body()).contains("not forgotten", "lonely", "ha.early");
        assertThat(a.ask("DELETE", "/nodes/b?lose=unmirrored", "").body())
                .contains("not forgotten", "ha.early")
                .doesNotContain("lonely");
        assertThat(a.ask("DELETE", "/nodes/b?lose=anything", "").body())
                .contains("only_copies", "lonely", "ha.early")
                .doesNotContain("ha.orders");
        assertThat(a.store().voters()).hasSize(2);

        a.store()
                .propose(new ClusterCommand.PutAddress(MemberAddress.parse("never-up=nowhere.invalid"), List.of()))
                .toCompletableFuture()
                .get();
        assertThat(a.ask("DELETE", "/nodes/never-up", "").statusCode()).isEqualTo(200);
        a.awaitMembers("a", "w");
    }

    @Test
    void aCopyOfADataDirectoryDoesNotTakeThePlaceOfItsNode() throws Exception {
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of(), a);
        Node c = new Node("c", Map.of(), a);
        atOnce(NodeProcess::startBroker, a, b, c);
        c.fill("orders");
        c.process.stopBroker();
        Path copy = directory.resolve("copy");
        FileSystemUtils.copyRecursively(directory.resolve("c"), copy);
        c.process.startBroker();

        Node clone = new Node("c", Map.of("LEVERET_DATA", copy.toString()));
        assertThatThrownBy(clone.process::startBroker).hasMessageContaining("c is already running");
        b.environment.put("LEVERET_DATA", copy.toString());
        assertThatThrownBy(b.newProcess()::startBroker).hasMessageContaining("does not belong to b, but to c");

        c.process.stopBroker();
        c.server.close();
        nodes.remove(c);
        clone.process.startBroker();
        a.expectAll("orders");
    }

    @Test
    void aNodeSaysWhatItWaitsForAlsoWithoutAMajority() throws Exception {
        Node w = new Node("w", Map.of("LEVERET_ROLE", "witness"));
        Node a = new Node("a", Map.of(), w);
        Future<?> start = threads.submit(a.process::startBroker);
        a.awaitStatus("starting", "a cluster: ", "witness", "start_app");
        w.process.startBroker();
        start.get();
        w.awaitStatus("leader", "voter", "\"boot\":" + a.store().boot());

        w.process.stopBroker();
        a.awaitStatus("paused", "a majority: 2 of [a, w]");
        a.process.stopBroker();
        w.server.close();
        nodes.remove(w);
        Future<?> alone = threads.submit(a.process::startBroker);
        a.awaitStatus("starting", "a majority: 2 of [a, w]", "unreachable");
        assertThat(alone).isNotDone();
    }

    @Test
    void aNodeKeepsAwayFromDataAndClustersOfALaterRelease() throws Exception {
        Node a = new Node("a", Map.of());
        a.process.startBroker();
        await().until(() -> a.process.memberControl().requiredFeatures().contains("queue_backup"));
        assertThat(a.ask("GET", "/definitions", "").body()).doesNotContain("queue_backup");
        assertThat(a.ask("PUT", "/global-parameters/leveret-feature:x", "{'value':true}")
                        .statusCode())
                .isEqualTo(404);

        a.store()
                .submit(FeatureFlags.changeToEnable("time_travel"))
                .toCompletableFuture()
                .get();
        a.process.stopBroker();
        assertThat(fatal).isNotEmpty().allMatch(each -> each.contains("[time_travel] of a later release"));
        fatal.clear();

        byte[] identity = Files.readAllBytes(directory.resolve("a/identity"));
        assertThatThrownBy(a.process::startBroker).hasMessageContainingAll("the data in", "time_travel");
        assertThatThrownBy(a.process::forceBoot).hasMessageContaining("time_travel");
        assertThat(directory.resolve("a/identity")).hasBinaryContent(identity);

        Node b = new Node("b", Map.of(), a);
        Future<?> join = threads.submit(b.process::startBroker);
        b.awaitStatus("the cluster of a uses the feature flags [time_travel]");
        assertThat(join).isNotDone();
    }

    @Test
    void afterAPlannedStopOnlyMessagesThatWereDeliveredAreMarked() throws Exception {
        Node a = new Node("a", Map.of());
        a.process.startBroker();
        a.fill("orders");
        for (int seen = 0; seen < 3; seen++) {
            a.process.stopBroker();
            a.process.startBroker();
            assertThat(directory.resolve("a/delivered"))
                    .as("a crash must not find it")
                    .doesNotExist();
            try (Connection connection = a.connect()) {
                Channel channel = connection.createChannel();
                for (int i = 0; i <= seen; i++) {
                    assertThat(channel.basicGet("orders", false).getEnvelope().isRedeliver())
                            .isEqualTo(i < seen);
                }
            }
        }
    }

    @Test
    void aNodeThatWaitsForMetadataInPlaceOfItsCorruptOneIsNotTakenForEmpty() throws Exception {
        Node a = new Node("a", Map.of());
        Path note = Files.createDirectories(directory.resolve("a/metadata")).resolve("begun");
        new AtomicFile(note).write("lost".getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> a.process.memberControl().reset(ResetMode.SAVING))
                .hasMessageContaining("keeps its data");
        assertThatThrownBy(() -> a.process.memberControl().rename(new NodeName("z")))
                .hasMessageContaining("keeps its data");
        a.process.memberControl().reset(ResetMode.FORCED);
        assertThat(note).doesNotExist();
    }

    @Test
    void aNodeWithAnotherSecretOrNameLeavesTheDataAlone() throws Exception {
        Node a = new Node("a", Map.of("LEVERET_DISCOVERY_DNS", "localhost", "LEVERET_EXPECTED_NODES", "1"));
        a.process.startBroker();
        a.fill("orders");
        a.process.stopBroker();

        a.environment.put("LEVERET_SECRET", "another secret of enough letters");
        assertThatThrownBy(a.newProcess()::startBroker).hasMessageContaining("another secret");
        a.environment.putAll(Map.of("LEVERET_NODE_NAME", "z", "LEVERET_INITIAL_MEMBERS", "z=127.0.0.1"));
        assertThatThrownBy(a.newProcess()::startBroker).hasMessageContaining("its former name");

        a.process.startBroker();
        a.expectAll("orders");
    }
}
