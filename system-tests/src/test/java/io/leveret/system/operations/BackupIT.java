package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.GetResponse;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Cluster.Output;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backup and restore with leveretctl. The node is its own, because a restore replaces users and the cluster's name. */
class BackupIT {
    private static final int MESSAGES = 300;
    private static final String LIMITED = "limited/ü %";
    private static final Map<String, Map<String, Object>> QUEUES = new TreeMap<>(Map.of(
            LIMITED,
            Map.of("x-max-length", MESSAGES - 10, "x-dead-letter-exchange", "amq.fanout"),
            "priority",
            Map.of("x-max-priority", 5),
            "quorum",
            Map.of("x-queue-type", "quorum", "x-message-ttl", 3_600_000)));

    private static Cluster cluster;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.startWithoutAdmin("backup", 1, Map.of("LEVERET_JAVA_OPTS", "-Xmx640m"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static String ctl(String... words) throws Exception {
        Output output = cluster.ctl(1, words);
        assertThat(output.code()).as(output.err()).isZero();
        return output.out();
    }

    private static AMQP.BasicProperties properties(int number) {
        return new AMQP.BasicProperties.Builder()
                .deliveryMode(1 + number % 2)
                .priority(number % 7)
                .headers(Map.of("x-delay", 3_600_000 + number))
                .build();
    }

    /** The limited queue gets more than its limit, because ten of its messages stay unacked. */
    private static void fill(Channel channel, byte[] large) throws Exception {
        channel.confirmSelect();
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        channel.queueDeclare("dead", true, false, false, null);
        channel.queueBind("dead", "amq.fanout", "");
        channel.queueDeclare("video", true, false, false, null);
        channel.basicPublish("", "video", null, large);
        for (Map.Entry<String, Map<String, Object>> each : QUEUES.entrySet()) {
            channel.queueDeclare(each.getKey(), true, false, false, each.getValue());
        }
        for (int i = 0; i < MESSAGES; i++) {
            for (String queue : QUEUES.keySet()) {
                channel.basicPublish("", queue, properties(i), new byte[i]);
            }
            channel.basicPublish("later", "", properties(i), new byte[i]);
            if (i < 10) {
                channel.basicGet(LIMITED, false);
            }
        }
        channel.waitForConfirmsOrDie();
    }

    @Test
    void aRestoreGivesBackWhatWasSavedAlsoAfterARefusalAndAKill() throws Exception {
        Path first = directory.resolve("first");
        byte[] large = new byte[(33 << 20) + 1];
        new Random(1).nextBytes(large);
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            fill(channel, large);
            assertThat(ctl("backup", first.toString()))
                    .contains("300 messages of queue 'amq.delayed.later'", "1201 messages in 5 queues");
            channel.exchangeDelete("later");
            for (String queue : List.of(LIMITED, "priority", "quorum", "video")) {
                channel.queueDelete(queue);
            }
        }

        ctl("set_disk_free_limit", "1000000GB");
        // The restore waits so long for each queue. It is also the limit of each request, which a busy machine must
        // meet.
        Output refused = cluster.ctl(1, "restore", first.toString(), "--timeout", "5");
        assertThat(refused.code()).isNotZero();
        assertThat(refused.err()).contains("incomplete in 5 of 5 queues", "publishers are blocked");
        ctl("set_disk_free_limit", "1");
        assertThat(ctl("restore", first.toString()))
                .contains("Restored 300 messages of queue 'priority", "The restore is complete");
        cluster.kill(1);
        cluster.restart(1);

        Path second = directory.resolve("second");
        ctl("backup", second.toString());
        for (int queue = 1; queue <= 5; queue++) {
            String file = "queue-" + queue + ".jsonl";
            assertThat(Files.mismatch(first.resolve(file), second.resolve(file)))
                    .as(file)
                    .isEqualTo(-1);
        }
        assertThat(Files.readString(first.resolve("queue-1.jsonl"))).contains("\"due\":");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            assertThat(channel.messageCount("dead")).isZero();
            assertThat(channel.basicGet("priority", true).getProps()).isEqualTo(properties(5));
            assertThat(channel.basicGet("video", true).getBody()).isEqualTo(large);
        }
    }

    @Test
    void restoresInheritingPolicies() throws Exception {
        String backup = directory.resolve("inheritance").toString();
        ctl("enable_feature_flag", "policy_inheritance");
        ctl("set_policy", "base", "^layered$", "{\"max-length\":1,\"overflow\":\"reject-publish\"}");
        ctl("set_policy", "top", "^layered$", "{\"inherit\":true,\"max-length\":2}");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("layered", true, false, false, null);
            channel.basicPublish("", "layered", null, new byte[1]);
            channel.basicPublish("", "layered", null, new byte[2]);
            channel.waitForConfirmsOrDie();
            ctl("backup", backup, "--queue-pattern", "^layered$");
            channel.queueDelete("layered");
            ctl("clear_policy", "top");
            ctl("clear_policy", "base");

            ctl("restore", backup);

            channel.basicPublish("", "layered", null, new byte[3]);
            assertThat(channel.waitForConfirms()).isFalse();
            assertThat(channel.queueDelete("layered").getMessageCount()).isEqualTo(2);
        }
    }

    @Test
    void namesTheDefinitionsThatItReplaces() throws Exception {
        String backup = directory.resolve("replacing").toString();
        ctl("set_policy", "raised", "^none$", "{\"max-length\":1}");
        ctl("set_policy", "same", "^none$", "{\"max-length\":1}");
        ctl("backup", backup, "--queue-pattern", "^none$");
        ctl("set_policy", "raised", "^none$", "{\"max-length\":2}");

        Output output = cluster.ctl(1, "restore", backup);

        assertThat(output.code()).as(output.err()).isZero();
        assertThat(output.err())
                .contains("replaced 1 of the cluster's definitions", "'raised' in vhost '/'")
                .doesNotContain("'same'");
    }

    /** Release 0.3.0 wrote it. The queue had one unacked message beside the two that its limit allows. */
    @Test
    void aBackupOfFormat1IsRestored() throws Exception {
        assertThat(ctl("restore", "src/test/resources/backup-0.3.0")).contains("Restored 3 messages of queue 'old'");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < 3; i++) {
                GetResponse got = channel.basicGet("old", true);
                assertThat(got.getBody()).asString().isEqualTo(String.valueOf(i));
                assertThat(got.getProps().getDeliveryMode()).isEqualTo(i == 0 ? 2 : 1);
            }
        }
    }

    @Test
    void subscribersThatLeaveFailNoBackup() throws Exception {
        Path backup = directory.resolve("temporary");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicQos(1);
            List<String> queues = List.of("sub1", "sub2", "sub3");
            for (String each : queues) {
                channel.queueDeclare(each, true, false, true, Map.of("x-queue-mode", "lazy"));
                channel.basicConsume(each, false, each, new DefaultConsumer(channel));
                for (int i = 0; i < 5_000; i++) {
                    channel.basicPublish("", each, properties(1), new byte[1]);
                }
            }
            channel.waitForConfirmsOrDie();
            FutureTask<String> job =
                    new FutureTask<>(() -> ctl("backup", backup.toString(), "--queue-pattern", "^sub"));
            new Thread(job).start();
            for (String each : queues) {
                Awaitility.await()
                        .pollInterval(Duration.ofMillis(5))
                        .ignoreExceptions()
                        .until(() -> job.isDone() || hasMessagesOf(backup, each));
                channel.basicCancel(each);
            }
            assertThat(job.get()).contains("The backup is complete");
        }
        assertThat(ctl("restore", backup.toString(), "--verify-only")).contains("is intact");
    }

    private static boolean hasMessagesOf(Path backup, String queue) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(backup, "queue-*")) {
            for (Path each : files) {
                if (Files.readString(each).contains(queue)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Test
    void aStartDeletesWhatAKilledCommandHasLeftAmongTheSetAsideMessages() throws Exception {
        cluster.kill(1);
        Path left = Files.createDirectories(cluster.data(1).resolve("set-aside/a1.tmp"));
        Files.writeString(left.resolve("messages"), "a part");
        cluster.restart(1);
        assertThat(left).doesNotExist();
    }
}
