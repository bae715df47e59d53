package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelinePage;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ConsoleSession;
import io.leveret.system.harness.ControlApi;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttProperty;
import io.leveret.testing.StompClient;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Purges and deletions of every protocol, in the timeline, the log, the queue's page and the list of problems. */
class RemovalsIT {
    private static Cluster cluster;

    /** Declares the queues, and so is connected to their leader. */
    private static Channel producer;

    /** Removes the messages through another node. */
    private static Channel script;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start("removals", 3, Map.of("LEVERET_STOMP", "true", "LEVERET_MQTT", "true"));
        producer = cluster.connect(1).createChannel();
        producer.confirmSelect();
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(2));
        factory.setPort(cluster.amqpPort(2));
        factory.setAutomaticRecoveryEnabled(false);
        script = factory.newConnection("release-script").createChannel();
    }

    @AfterAll
    static void stop() throws Exception {
        script.getConnection().abort();
        producer.getConnection().abort();
        cluster.close();
    }

    @Test
    void aQueueThatIsDeletedAndDeclaredAgainShowsWhoDroppedItsMessages() throws Exception {
        declareWith("invoices", 50);
        script.basicGet("invoices", false);
        script.queueDeleteNoWait("invoices", false, false);
        script.queueDeclare("invoices", true, false, false, null);
        publish("", "invoices", 7);
        script.queuePurge("invoices");
        script.queuePurge("invoices");

        awaitEntries(
                "invoices", "guest|amqp|purge|7 messages were dropped", "guest|amqp|delete|50 messages were dropped");
        String page = new ConsoleSession(cluster.adminUrl())
                .get("/queues/%2F/invoices")
                .html();
        assertThat(page.substring(page.indexOf("id=\"discards\"")).split("</section>", 2)[0])
                .containsSubsequence(
                        "Purged at", "7 messages", "Deleted at", "guest, by AMQP", "50 messages", "release-script");
        assertThat(cluster.directory().resolve("rabbit2.log"))
                .content()
                .containsPattern(
                        "guest, by AMQP: Deleted queue invoices in vhost /. 50 messages .* -> .*release-script");
    }

    @Test
    void anEmptyQueueCanStillHaveUnackedMessages() throws Exception {
        declareWith("held", 1);
        producer.basicGet("held", false);
        script.queueDelete("held", false, true);

        awaitEntries("held", "guest|amqp|delete|1 message was dropped");
    }

    @Test
    void theCountOfAQueueWithoutALeaderIsUnknown() throws Exception {
        try (Connection connection = cluster.connect(3)) {
            connection.createChannel().queueDeclare("down", true, false, false, null);
        }
        publish("", "down", 1);
        cluster.stop(3);
        try {
            script.queueDelete("down");

            awaitEntries(
                    "down", "guest|amqp|delete|The number of dropped messages is unknown, because no leader responded");
        } finally {
            cluster.restart(3);
            cluster.awaitUsable(3);
        }
    }

    @Test
    void temporaryQueuesAndDeletionsThatDropNothingStayOut() throws Exception {
        List<String> temporary = List.of(
                script.queueDeclare("quiet.exclusive", false, true, false, null).getQueue(),
                script.queueDeclare("quiet.auto", true, false, true, null).getQueue(),
                script.queueDeclare("quiet.reply", false, false, false, Map.of("x-expires", 600_000))
                        .getQueue(),
                script.queueDeclare("", true, false, false, null).getQueue());
        for (String queue : temporary) {
            publish("", queue, 1);
            script.queuePurge(queue);
            publish("", queue, 1);
            script.queueDelete(queue);
        }
        declareWith("dead", 0);
        Map<String, Object> deadLettering = Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead");
        producer.queueDeclare("quiet.rejected", true, false, false, deadLettering);
        publish("", "quiet.rejected", 1);
        script.basicReject(
                script.basicGet("quiet.rejected", false).getEnvelope().getDeliveryTag(), false);
        script.queueDelete("quiet.rejected");
        script.queueDelete("dead");

        awaitEntries("dead", "guest|amqp|delete|1 message was dropped");
        assertThat(cluster.get("/api/timeline?topic=all").findValuesAsString("name"))
                .noneMatch(name -> name.startsWith("quiet.") || name.startsWith("amq.gen"));
    }

    @Test
    void aPurgeLoopIsAddedUp() throws Exception {
        declareWith("loop", 0);
        for (int i = 0; i < 50; i++) {
            script.basicPublish("", "loop", null, new byte[0]);
            assertThat(script.queuePurge("loop").getMessageCount()).isOne();
        }

        await().untilAsserted(() -> assertThat(entries("loop").stream()
                        .mapToInt(entry -> Integer.parseInt(entry.replaceAll("\\D", "")))
                        .sum())
                .isEqualTo(50));
        assertThat(entries("loop")).hasSizeLessThan(15);
    }

    @Test
    void aDurableStompSubscriptionEndsWithItsMessages() throws Exception {
        try (StompClient client = new StompClient(cluster.stompPort(3)).connect()) {
            client.call(
                    "SUBSCRIBE",
                    "",
                    "destination:/topic/news",
                    "id:1",
                    "ack:client",
                    "durable:true",
                    "auto-delete:false",
                    "prefetch-count:1",
                    "x-queue-name:reader");
            publish("amq.topic", "news", 3);
            client.expect("MESSAGE");
            client.call("UNSUBSCRIBE", "", "id:1", "durable:true");
        }

        awaitEntries("reader", "guest|stomp|delete|3 messages were dropped");
    }

    @Test
    void anMqttSessionEndsByACleanStartOrByItsExpiry() throws Exception {
        leaveSession("cleaned", 600);
        publish("amq.topic", "cleaned", 4);
        try (MqttClient device = new MqttClient(cluster.mqttPort(3), MqttClient.V5)) {
            device.connect("cleaned", true).disconnect();
        }
        leaveSession("expired", 3);
        publish("amq.topic", "expired", 2);

        awaitEntries("mqtt-subscription-cleanedqos1", "guest|mqtt|delete|4 messages were dropped");
        awaitEntries("mqtt-subscription-expiredqos1", "|node|delete|2 messages were dropped");
        assertThat(cluster.get("/api/timeline?topic=sessions&text=mqtt-subscription")
                        .size())
                .isEqualTo(2);
        assertThat(cluster.get("/api/problems?limit=1000").toString()).doesNotContain("mqtt-subscription");
    }

    @Test
    void aDelayedMessageExchangeIsDeletedWithItsMessages() throws Exception {
        AMQP.BasicProperties delay = new AMQP.BasicProperties.Builder()
                .headers(Map.of("x-delay", 600_000))
                .build();
        for (String exchange : List.of("later.amqp", "later.http")) {
            producer.exchangeDeclare(exchange, "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
            producer.basicPublish(exchange, "key", delay, new byte[0]);
            producer.waitForConfirmsOrDie();
        }
        script.exchangeDelete("later.amqp");
        cluster.api("DELETE", "/api/exchanges/%2F/later.http", "");

        awaitEntries("later.amqp", "guest|amqp|delete|1 message was dropped");
        awaitEntries("later.http", "guest|api|delete|1 message was dropped");
    }

    @Test
    void aRequestOfTheApiOrTheCliIsOneEntryAndOneLogLine() throws Exception {
        declareWith("wages", 3);
        cluster.api("DELETE", "/api/queues/%2F/wages/contents", "");
        publish("", "wages", 2);
        cluster.ctlOrFail(3, "delete_queue", "wages");

        awaitEntries("wages", "rmq-cli|cli|delete|2 messages were dropped", "guest|api|purge|3 messages were dropped");
        assertThat(cluster.directory().resolve("rabbit3.log")).content().containsOnlyOnce("Deleted queue wages");
    }

    @Test
    void aRemovalIsANoteInTheListOfProblems() throws Exception {
        cluster.ctlOrFail(1, "add_vhost", "redeploy");
        cluster.ctlOrFail(1, "set_permissions", "-p", "redeploy", "guest", ".*", ".*", ".*");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(3));
        factory.setPort(cluster.amqpPort(3));
        factory.setVirtualHost("redeploy");
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            for (String queue : List.of("-it's gone", "kept")) {
                channel.queueDeclare(queue, true, false, false, null);
                channel.confirmSelect();
                channel.basicPublish("", queue, null, new byte[0]);
                channel.waitForConfirmsOrDie();
            }
            channel.queueDelete("-it's gone");
        }
        try (ProblemProbe probe = new ProblemProbe(cluster, 3)) {
            Problem problem = probe.awaitProblem(ProblemKind.MESSAGES_REMOVED, "-it's gone");
            AffectedObject queue = problem.objects().stream()
                    .filter(object -> "redeploy".equals(object.vhost()))
                    .findAny()
                    .orElseThrow();
            assertThat(problem.severity()).isEqualTo("info");
            assertThat(queue.evidence())
                    .startsWith("It was deleted by guest, by AMQP: 1 message was dropped. The connection was");

            probe.follow(queue.nextStep());
            probe.awaitGone(ProblemKind.MESSAGES_REMOVED, "-it's gone");
        }
        cluster.ctlOrFail(1, "delete_vhost", "redeploy");
        assertThat(entries("redeploy")).first().isEqualTo("rmq-cli|cli|delete|1 message was dropped");
    }

    /** The entries have the stored form of release 1.3.0, which has no summary. */
    @Test
    void thePageAndTheCliShowEveryOperationAndEventAsASentence() throws Exception {
        List<String[]> rows =
                Files.readAllLines(Cluster.HOME.resolve("shared-model/src/test/resources/timeline-sentences.txt"))
                        .stream()
                        .map(line -> line.split(" \\| "))
                        .toList();
        List<TimelineEntry> entries = rows.stream()
                .map(row -> new TimelineEntry(
                        UUID.randomUUID().toString(),
                        1,
                        1,
                        row[0],
                        new TimelineEntry.Author("writer", "api", Cluster.name(1)),
                        new TimelineEntry.Action(row[1], row[2], row[3], row[4]),
                        new TimelineEntry.Result("done", null, null, null),
                        List.of()))
                .toList();
        ControlApi control = new ControlApi(cluster);
        String id = control.get(1, "/node/timeline").path("cluster").asString();
        for (int node = 1; node <= 3; node++) {
            control.send(
                    node,
                    "POST",
                    "/node/timeline",
                    JsonMapper.shared().writeValueAsString(new TimelinePage(id, entries, "", false)));
        }

        List<String> sentences = rows.stream().map(row -> row[5]).toList();
        String page = new ConsoleSession(cluster.adminUrl())
                .get("/history?user=writer&topic=all&last=1000")
                .html();
        assertThat(page.replace("&#39;", "'")).contains(sentences).contains("<h1>Timeline</h1>");
        assertThat(cluster.ctlOrFail(2, "timeline", "--user", "writer", "--topic", "all", "--last", "1000"))
                .contains(sentences);
    }

    private static void leaveSession(String id, int expirySeconds) throws Exception {
        try (MqttClient device = new MqttClient(cluster.mqttPort(1), MqttClient.V5)) {
            device.connect(id, false, MqttProperty.SESSION_EXPIRY.of(expirySeconds));
            device.subscribe(id, 1);
            device.disconnect();
        }
    }

    private static void declareWith(String queue, int messages) throws Exception {
        producer.queueDeclare(queue, true, false, false, null);
        publish("", queue, messages);
    }

    private static void publish(String exchange, String key, int count) throws Exception {
        AMQP.BasicProperties persistent =
                new AMQP.BasicProperties.Builder().deliveryMode(2).build();
        for (int i = 0; i < count; i++) {
            producer.basicPublish(exchange, key, persistent, new byte[0]);
        }
        producer.waitForConfirmsOrDie();
    }

    private static void awaitEntries(String name, String... newestFirst) {
        await().untilAsserted(() -> assertThat(entries(name)).containsExactly(newestFirst));
    }

    /** Returns the user, via, verb and first sentence of the reason of an object's entries, newest first. */
    private static List<String> entries(String name) throws Exception {
        Collection<JsonNode> entries =
                cluster.get("/api/timeline?topic=all&name=" + name).values();
        return entries.stream()
                .map(entry -> String.join(
                        "|",
                        entry.path("user").asString(),
                        entry.path("via").asString(),
                        entry.path("verb").asString(),
                        entry.path("reason").asString().split("\\.", 2)[0]))
                .toList();
    }
}
