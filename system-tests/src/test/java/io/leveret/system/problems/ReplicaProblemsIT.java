package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Preload;
import io.leveret.testing.ErrorLines;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corrupts, freezes, stalls and forgets one node of three, and follows the next steps. */
class ReplicaProblemsIT {
    private static final String NODE = Cluster.name(3);
    private static final String BODY = "a body that the test finds on the disk";

    @Test
    void theProblemsOfOneNodeAreListedByEveryNode(@TempDir Path files) throws Exception {
        ErrorLines.expect("corrupt", "disk is not responding");
        // With these deadlines, the cluster keeps waiting for a frozen mirror.
        Map<String, String> settings =
                new HashMap<>(Map.of("LEVERET_NET_TICKTIME", "300", "LEVERET_MIRROR_DEADLINE_SECONDS", "300"));
        try (Cluster cluster = Cluster.start("replica-problems", 3, settings);
                ProblemProbe probe = new ProblemProbe(cluster, 3)) {
            cluster.policy("ha", "^mirrored$", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"manual\"}");
            publish(cluster, 1, "mirrored", 2);
            cluster.stop(3);
            corrupt(cluster.data(3));
            settings.put("LD_PRELOAD", Preload.library("hanging-disk", files).toString());
            settings.put("HANGING_DISK", files.resolve("hanging").toString());
            cluster.restart(3);

            AffectedObject queue = probe.awaitProblem(ProblemKind.REPLICA_FAULTY, "mirrored")
                    .objects()
                    .get(0);
            assertThat(queue.evidence()).contains(NODE + " has lost messages");
            probe.follow(queue.nextStep());
            probe.awaitGone(ProblemKind.REPLICA_FAULTY);

            freezeMirror(cluster, probe);
            hangDisk(cluster, probe, files.resolve("hanging"));
            setAside(cluster, probe);
        }
    }

    private static void freezeMirror(Cluster cluster, ProblemProbe probe) throws Exception {
        cluster.awaitInSync("mirrored", 2);
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            cluster.signal(3, "STOP");
            try {
                channel.basicPublish("", "mirrored", MessageProperties.PERSISTENT_BASIC, new byte[1]);
                assertThat(probe.awaitProblem(ProblemKind.COMMITS_STALLED, "mirrored")
                                .evidence())
                        .contains("lacks acks from " + NODE);
            } finally {
                cluster.signal(3, "CONT");
            }
        }
        probe.awaitGone(ProblemKind.COMMITS_STALLED);
    }

    private static void hangDisk(Cluster cluster, ProblemProbe probe, Path hanging) throws Exception {
        Files.createFile(hanging);
        try {
            publish(cluster, 1, "mirrored", 0);
            probe.awaitProblem(ProblemKind.DISK_HANGING, NODE);
            await().untilAsserted(() -> assertThat(probe.list().problems())
                    .extracting(Problem::kind)
                    .doesNotContain(ProblemKind.NODE_DOWN.word(), ProblemKind.QUEUE_AT_RISK.word()));
        } finally {
            Files.delete(hanging);
        }
        probe.awaitGone(ProblemKind.DISK_HANGING);
        cluster.awaitUsable(3);
    }

    private static void setAside(Cluster cluster, ProblemProbe probe) throws Exception {
        publish(cluster, 3, "single", 0);
        cluster.ctlOrFail(3, "stop_app");
        cluster.ctlOrFail(1, "forget_cluster_node", "--force", NODE);
        cluster.ctlOrFail(3, "join_cluster", Cluster.name(1));
        cluster.ctlOrFail(3, "start_app");

        AffectedObject node = probe.awaitProblem(ProblemKind.MESSAGES_SET_ASIDE, NODE)
                .objects()
                .get(0);
        assertThat(node.level()).isEqualTo(ProblemSeverity.WARNING);
        assertThat(node.evidence()).contains("10 messages of queue", "single");
        probe.useNode(3);
        for (String row : probe.follow(node.nextStep())
                .lines()
                .filter(line -> line.contains("\t/\t"))
                .toList()) {
            cluster.ctlOrFail(
                    3, row.contains("single") ? "restore_set_aside" : "discard_set_aside", row.split("\t")[0]);
        }
        probe.awaitGone(ProblemKind.MESSAGES_SET_ASIDE);
    }

    private static void publish(Cluster cluster, int node, String queue, int mirrors) throws Exception {
        try (Connection connection = cluster.connect(node)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(queue, true, false, false, null);
            if (mirrors > 0) {
                cluster.awaitInSync(queue, mirrors);
            }
            channel.confirmSelect();
            for (int i = 0; i < 10; i++) {
                channel.basicPublish(
                        "", queue, MessageProperties.PERSISTENT_BASIC, (BODY + i).getBytes(StandardCharsets.UTF_8));
                channel.waitForConfirmsOrDie(60_000);
            }
        }
    }

    /** Changes a byte in each stored copy of one message. */
    private static void corrupt(Path data) throws Exception {
        int changed = 0;
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int offset = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(BODY + 4);
                if (offset >= 0) {
                    bytes[offset] ^= 1;
                    Files.write(file, bytes);
                    changed++;
                }
            }
        }
        assertThat(changed).as("files with the message").isPositive();
    }
}
