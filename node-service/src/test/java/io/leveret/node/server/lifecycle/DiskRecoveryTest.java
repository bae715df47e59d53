package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.LoggedLines;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.progress.ProgressFile;
import io.leveret.node.cluster.progress.ProgressMark;
import io.leveret.node.control.spi.MemberControl.ResetMode;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.node.setaside.SetAsideQueue;
import io.leveret.testing.ErrorLines;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.util.FileSystemUtils;

/** An operator's accidents with data directories: see docs/operating/recovery.md. */
class DiskRecoveryTest extends WholeNodesTest {
    private static final String IN_SYNC = "{'pattern':'^ha','definition':{'ha-mode':'all','ha-sync-mode':'automatic',"
            + "'ha-promote-on-failure':'when-synced'}}";

    private Node a;
    private Node b;
    private Node c;

    private void startThree() throws Exception {
        a = new Node("a", Map.of());
        b = new Node("b", Map.of("LEVERET_JOIN", a.address.control()));
        c = new Node("c", Map.of("LEVERET_JOIN", a.address.control()));
        atOnce(NodeProcess::startBroker, a, b, c);
        a.ask("PUT", "/policies/%2F/ha", IN_SYNC);
        for (Node each : nodes) {
            await().until(() -> new FeatureFile(each.data()).read().contains("disk_recovery"));
        }
    }

    @Test
    void aVolumeThatWasMissingForOneStartBringsItsMessagesBack() throws Exception {
        startThree();
        b.fill("plain");
        b.fill("deleted");
        b.fill("unsynced");
        b.fill("ha.orders");
        a.ask("PUT", "/policies/%2F/late", "{'pattern':'^unsynced','definition':{'ha-mode':'all'}}");
        await().until(() -> placement(a, "unsynced").replicas().size() == 3);
        b.process.stopBroker();
        Path volume = Files.move(b.data(), directory.resolve("volume"));

        b.process.startBroker();
        await().until(() ->
                placement(a, "unsynced").isOpened() && placement(a, "plain").isOpened());
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDelete("deleted");
            for (int i = 0; i < 50; i++) {
                channel.basicGet("ha.orders", true);
            }
        }
        a.fill("unsynced");
        b.process.stopBroker();
        FileTree.delete(b.data());
        Files.move(volume, b.data());
        b.process.startBroker();

        awaitCount(a, "plain", MESSAGES);
        awaitCount(a, "unsynced", 2 * MESSAGES);
        await().until(() -> placement(a, "ha.orders").inSync().size() == 3);
        awaitCount(a, "ha.orders", MESSAGES - 50);
        a.expectAll("plain");
        assertThat(setAside(b)).containsExactly("deleted 200");
        a.awaitStatus("\"name\":\"deleted\",\"messages\":200");

        // The queue is declared again, and the first attempt is interrupted.
        String id = b.process.setAside().list().get(0).id();
        b.ask("POST", "/node/set-aside/" + id + "/restore", "{}");
        restoreAll(b, id, "{}");
        awaitCount(a, "deleted", MESSAGES);
        a.expectAll("deleted");
        assertThat(setAside(b)).isEmpty();

        // Its replica of the queue with manual synchronisation is merged, but not in sync.
        b.process.stopBroker();
        assertThat(b.process.memberControl().reset(ResetMode.SAVING).deletedQueues())
                .doesNotContain(QueueName.of("/", "unsynced"));
        a.expectAll("unsynced");
    }

    @Test
    void aFirstNodeThatLostItsDiskGivesUpItsOwnClusterAndKeepsWhatItConfirmed() throws Exception {
        ErrorLines.expect("serves another cluster");
        startThree();
        b.fill("ha.orders");
        a.kill();
        FileTree.delete(a.data());
        // Nobody can call it yet, as in a partition.
        a.revived().server.close();
        a.process.startBroker();
        a.fill("ha.orders");
        a.awaitMembers("a");

        a.listen();
        await().ignoreExceptions().until(() -> a.store().voters().size() == 3);
        awaitCount(a, "ha.orders", MESSAGES);
        assertThat(setAside(a)).containsExactly("ha.orders 200");
        assertThat(a.data().resolve("set-aside")).isDirectoryContaining("glob:**/definitions-*.json");
    }

    @Test
    void aNodeWaitsForAClusterThatClaimsItUntilAnOperatorDecides() throws Exception {
        wipeFirstOfTwoAndAwaitClaim(Map.of());
        forceBootWithOwnMessages();
    }

    @Test
    void aPeerThatHasNotDetectedItsLostMajorityStopsTheNodeWithoutResettingIt() throws Exception {
        // Neither the pause timer nor the election timer of b expires during the test.
        wipeFirstOfTwoAndAwaitClaim(Map.of("LEVERET_NET_TICKTIME", "300", "LEVERET_ELECTION_TIMEOUT_SECONDS", "120"));
        PeerStartupReport report = b.process.memberControl().peerReport(a.address.name(), /* isLinearizable= */ true);
        assertThat(report.state()).isEqualTo(PeerStartupReport.State.WAITING);
        assertThat(b.store().hasMajority()).isTrue();
        assertThat(b.store().cluster().isLive(a.address.name())).isTrue();
        forceBootWithOwnMessages();
    }

    private void wipeFirstOfTwoAndAwaitClaim(Map<String, String> peerSettings) throws Exception {
        ErrorLines.expect("serves another cluster");
        a = new Node("a", Map.of());
        b = new Node("b", peerSettings);
        b.environment.put("LEVERET_JOIN", a.address.control());
        b.configureAgain();
        atOnce(NodeProcess::startBroker, a, b);
        a.kill();
        FileTree.delete(a.data());
        a.process = a.newProcess();
        a.process.startBroker();
        a.fill("own");

        a.listen();
        a.awaitStatus("starting", "a majority of [a, b], which count this node as a member");
    }

    private void forceBootWithOwnMessages() throws Exception {
        a.process.stopBroker();
        try (LoggedLines log = new LoggedLines()) {
            a.process.forceBoot();
            a.process.startBroker();
            log.await("b counts this node as a member, but this node serves another cluster");
        }
        a.expectAll("own");
    }

    /** The state of the file in which Ratis stores the voters. */
    enum VoterFile {
        INTACT,
        MISSING,
        CORRUPT
    }

    @ParameterizedTest
    @EnumSource
    void aDiskThatWasSetBackDoesNotVoteUntilItHasCaughtUp(VoterFile voterFile) throws Exception {
        startThree();
        a.fill("ha.old");
        Path snapshot = snapshot(a);
        c.process.stopBroker();
        a.fill("ha.new");
        a.fill("ha.old");
        a.kill();
        b.kill();
        restore(a, snapshot);
        if (voterFile == VoterFile.MISSING) {
            Files.delete(voterFile(a));
        } else if (voterFile == VoterFile.CORRUPT) {
            Files.write(voterFile(a), new byte[] {-1});
        }

        try (LoggedLines log = new LoggedLines()) {
            Future<?> restored = threads.submit(a.revived().process::startBroker);
            Future<?> maintained = threads.submit(c.process::startBroker);
            log.await("c has seen a later state of this node");
            log.await("this node can join when a majority of the cluster runs without it");
            a.awaitStatus("waits_for\":[\"[b], because [a] cannot vote", "permanently lost, use force_boot on c");
            assertThat(restored).isNotDone();
            b.revived().process.startBroker();
            restored.get();
            maintained.get();
        }
        awaitCount(a, "ha.new", MESSAGES);
        awaitCount(a, "ha.old", 2 * MESSAGES);
        assertThat(setAside(a)).isEmpty();
    }

    @Test
    void aPeerThatRespondsWithAnErrorHasNotAdmittedTheNode() throws Exception {
        a = new Node("a", Map.of());
        b = new Node("b", Map.of("LEVERET_JOIN", a.address.control()));
        atOnce(NodeProcess::startBroker, a, b);
        a.awaitMembers("a", "b");
        atOnce(NodeProcess::stopBroker, a, b);
        Path progress = b.data().resolve("metadata/progress");
        Path saved = Files.move(progress, directory.resolve("progress"));
        Files.createDirectory(progress);

        Future<?> start = threads.submit(a.process::startBroker);
        a.awaitStatus("a majority: 2 of [a, b]; " + b.address.control() + " returned HTTP 400");
        assertThat(a.process.memberControl().knownMembers().self().boot())
                .as("Raft is not open")
                .isNull();

        Files.move(saved, progress, StandardCopyOption.REPLACE_EXISTING);
        b.process.startBroker();
        start.get();
    }

    @Test
    void afterAllDisksWereRestoredTheStatusNamesTheNodeToForce() throws Exception {
        startThree();
        Map<Node, Path> snapshots = new HashMap<>();
        for (Node node : List.of(a, c, b)) {
            a.fill("ha.before." + node.address.name());
            for (Node earlier : snapshots.keySet()) {
                ProgressMark restored =
                        ProgressFile.read(snapshots.get(earlier)).localMark();
                await().until(() -> ProgressFile.read(node.data())
                                .peerMarks()
                                .getOrDefault(earlier.address.name(), ProgressMark.NONE)
                                .compareTo(restored)
                        > 0);
            }
            snapshots.put(node, snapshot(node));
        }
        nodes.forEach(Node::kill);
        for (Node node : nodes) {
            restore(node, snapshots.get(node));
            node.revived();
        }
        Files.delete(voterFile(b));
        List<Future<?>> starts =
                List.of(threads.submit(a.process::startBroker), threads.submit(c.process::startBroker));
        threads.execute(b.process::boot);

        a.awaitStatus("force_boot on b, which has the newest data, because [a, c] cannot vote");
        assertThat(a.ask("GET", "/members", "").body()).doesNotContain("a majority");
        b.process.stopBroker();
        b.process.forceBoot();
        assertThat(a.ask("GET", "/members", "").body()).contains("start_app").doesNotContain("force_boot");
        b.process.startBroker();
        for (Future<?> start : starts) {
            start.get();
        }
        for (String name : List.of("a", "b", "c")) {
            awaitCount(a, "ha.before." + name, MESSAGES);
        }
    }

    private static Path voterFile(Node node) throws IOException {
        return FileTree.list(node.data()).stream()
                .filter(path -> path.endsWith("raft-meta.conf"))
                .findAny()
                .orElseThrow();
    }

    @Test
    void aNodeWhoseMetadataContradictsTheMajoritySetsItsMessagesAside() throws Exception {
        ErrorLines.expect("was restored to an earlier state");
        startThree();
        // No peer can notice this snapshot, because it is newer than all that c has seen.
        c.process.stopBroker();
        Path snapshot = snapshot(a);
        b.fill("ha.new");
        await().until(() -> ProgressFile.read(b.data()).unconfirmed().stream()
                .anyMatch(each -> each.index() == b.store().lastApplied().index()));
        a.kill();
        b.kill();
        restore(a, snapshot);
        atOnce(NodeProcess::startBroker, a.revived(), c);
        a.fill("ha.other");

        b.revived().process.startBroker();
        assertThat(setAside(b)).containsExactly("ha.new 200");
        assertThat(b.store().cluster().placements()).containsOnlyKeys(QueueName.of("/", "ha.other"));
        await().until(() -> placement(a, "ha.other").inSync().size() == 3);
        awaitCount(b, "ha.other", MESSAGES);
    }

    @Test
    void resetAndJoinSetAsideWhatNoOtherNodeHas() throws Exception {
        startThree();
        b.fill("ha.orders");
        b.fill("only.b");
        c.fill("only.c");
        b.process.stopBroker();
        assertThat(b.process.memberControl().reset(ResetMode.SAVING).setAside()).hasSize(1);
        assertThat(setAside(b)).containsExactly("only.b 200");

        // Without LEVERET_JOIN the node forms its own cluster on purpose, so it stays in it.
        b.environment.remove("LEVERET_JOIN");
        b.configureAgain();
        b.process.startBroker();
        b.fill("alone");
        b.process.stopBroker();
        b.process.memberControl().join(a.address.control(), ResetMode.SAVING);
        b.process.startBroker();
        assertThat(setAside(b)).containsExactly("only.b 200", "alone 200");

        c.process.stopBroker();
        assertThat(a.ask("DELETE", "/nodes/c?lose=anything", "").statusCode()).isEqualTo(200);
        assertThatThrownBy(c.process::startBroker).hasMessageContaining("has forgotten this node");
        assertThat(c.process.state()).isEqualTo("stopped");
        c.process.memberControl().join(a.address.control(), ResetMode.SAVING);
        c.process.startBroker();
        assertThat(setAside(c)).containsExactlyInAnyOrder("only.c 200", "ha.orders 200");
    }

    @Test
    void aJournalWithoutItsMetadataIsSetAside() throws Exception {
        a = new Node("a", Map.of());
        a.process.startBroker();
        a.fill("orders");
        a.process.stopBroker();
        FileTree.delete(a.data().resolve("metadata"));
        a.process.startBroker();
        a.fill("other");
        awaitCount(a, "other", MESSAGES);
        assertThat(setAside(a)).containsExactly("null 200");

        a.process.stopBroker();
        assertThat(a.process.memberControl().reset(ResetMode.DISCARDING).setAside())
                .isEmpty();
        a.process.memberControl().reset(ResetMode.FORCED);
        assertThat(setAside(a)).as("only discard_set_aside deletes them").containsExactly("null 200");

        a.process.startBroker();
        String id = a.process.setAside().list().get(0).id();
        assertThat(a.ask("POST", "/node/set-aside/" + id + "/restore", "{}").body())
                .contains("--queue");
        a.ask("PUT", "/queues/%2F/short", "{'durable':true,'arguments':{'x-max-length':5}}");
        restoreAll(a, id, "{'vhost':'/','name':'short'}");
        a.expectAll("short");
    }

    @Test
    void largeAndDelayedMessagesComeBackAfterAReset() throws Exception {
        a = new Node("a", Map.of());
        a.process.startBroker();
        byte[] large = new byte[(33 << 20) + 1];
        new Random(1).nextBytes(large);
        Map<String, Object> delayed = Map.of("x-delayed-type", "fanout");
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("v\u00eddeo/%", true, false, false, Map.of("x-queue-type", "quorum"));
            channel.exchangeDeclare("later", "x-delayed-message", true, false, delayed);
            channel.confirmSelect();
            channel.basicPublish("", "v\u00eddeo/%", null, new byte[1]);
            channel.basicPublish("", "v\u00eddeo/%", null, large);
            channel.basicPublish(
                    "later",
                    "",
                    new AMQP.BasicProperties.Builder()
                            .headers(Map.of("x-delay", 3_600_000))
                            .build(),
                    new byte[1]);
            channel.waitForConfirmsOrDie();
        }
        a.process.stopBroker();
        List<SetAsideQueue> saved =
                a.process.memberControl().reset(ResetMode.SAVING).setAside();
        a.process.startBroker();

        restoreAll(a, saved.get(0).id(), "{}");
        assertThat(a.ask("POST", "/node/set-aside/" + saved.get(1).id() + "/restore", "{}")
                        .body())
                .contains("Declare it first");
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("later", "x-delayed-message", true, false, delayed);
            restoreAll(a, saved.get(1).id(), "{}");
            assertThat(channel.basicGet("v\u00eddeo/%", true).getBody()).hasSize(1);
            assertThat(Arrays.equals(channel.basicGet("v\u00eddeo/%", true).getBody(), large))
                    .isTrue();
        }
        await().untilAsserted(() -> assertThat(
                        a.ask("GET", "/queues/%2F/amq.delayed.later", "").body())
                .contains("\"messages\":1,"));
    }

    private static void restoreAll(Node node, String id, String first) {
        String[] step = {first};
        await().untilAsserted(() -> {
            HttpResponse<String> answer = node.ask("POST", "/node/set-aside/" + id + "/restore", step[0]);
            step[0] = answer.statusCode() == 200 ? answer.body() : step[0];
            assertThat(answer.body()).contains("\"done\":true");
        });
    }

    @Test
    void aNodeThatIsAloneAppliesItsWholeLogBeforeItJudgesItsReplicas() throws Exception {
        a = new Node("a", Map.of());
        a.process.startBroker();
        for (int i = 0; i < 300; i++) {
            VhostDefinition padding = new VhostDefinition(new VhostName("padding"), "entry " + i, List.of());
            a.store()
                    .propose(new ClusterCommand.Define(new DefinitionChange.PutVhost(padding)))
                    .toCompletableFuture()
                    .get();
        }
        a.fill("last");
        // As after a crash, no snapshot of the metadata has the queue.
        Path crashed = snapshot(a);
        a.kill();
        for (int i = 0; i < 3; i++) {
            FileTree.delete(a.data());
            FileSystemUtils.copyRecursively(crashed, a.data());
            a.revived().process.startBroker();
            assertThat(setAside(a)).isEmpty();
            a.expectAll("last");
            a.kill();
        }
    }

    private static void restore(Node node, Path snapshot) throws IOException {
        FileTree.delete(node.data());
        Files.move(snapshot, node.data());
    }

    private static QueuePlacement placement(Node node, String queue) {
        return node.store().cluster().placement(QueueName.of("/", queue));
    }

    private static void awaitCount(Node node, String queue, int messages) {
        await().ignoreExceptions().untilAsserted(() -> {
            try (Connection connection = node.connect()) {
                assertThat(connection.createChannel().messageCount(queue))
                        .as(queue)
                        .isEqualTo(messages);
            }
        });
    }

    private static List<String> setAside(Node node) throws IOException {
        return node.process.setAside().list().stream()
                .map(each -> (each.queue() == null ? null : each.queue().name().value()) + " " + each.messages())
                .toList();
    }
}
