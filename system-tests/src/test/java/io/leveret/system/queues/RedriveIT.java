package io.leveret.system.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.OnSharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Finds dead letters and sends them back, through the admin and the CLI, while their queue changes its leader. */
@OnSharedCluster
class RedriveIT {
    private static final int MESSAGES = 2_000;
    private static final String WORK = "redrive.work";
    private static final String DEAD = "redrive.dead";
    private static final String PATH = "/api/queues/%2F/" + DEAD;

    private Cluster cluster;

    @BeforeEach
    void rejectMessages() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("redrive", "^redrive", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(DEAD, true, false, false, Map.of());
            channel.queueDeclare(
                    WORK, true, false, false, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", DEAD));
            awaitMirrors(2);
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("", WORK, MessageProperties.PERSISTENT_BASIC, body(i).getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(60_000);
            channel.basicConsume(
                    WORK,
                    (tag, delivery) ->
                            channel.basicReject(delivery.getEnvelope().getDeliveryTag(), false),
                    tag -> {});
            await().until(() -> count(DEAD) == MESSAGES && count(WORK) == 0);
        }
        Leaders.ensureOn(cluster, DEAD, 3);
    }

    @Test
    void killingTheLeaderDuringARedriveLosesNothing() throws Exception {
        String request = "{'action':'requeue','filter':{'body':'odd','reason':'rejected'}";
        start(request + ",'rate':20}");
        await().until(() -> newestMove().path("moved").asInt(0) >= 10);

        cluster.kill(cluster.leader(DEAD));
        awaitMirrors(1);
        await().until(() ->
                cluster.ctl(1, "requeue_messages", DEAD, "--body", "odd").code() == 0);

        assertThat(drain(WORK).stream().distinct()).containsExactlyInAnyOrderElementsOf(bodies(1));
        assertThat(drain(DEAD)).isEqualTo(bodies(0));
    }

    @Test
    void anyNodeFindsAMessageWhoseIdSurvivesAChangeOfLeader(@TempDir Path directory) throws Exception {
        String listed = cluster.ctl(1, "list_messages", DEAD, "--text", "order 1234 ", "-s")
                .out();
        assertThat(listed).contains("\t1234\tready\t", "rejected in " + WORK).hasLineCount(1);
        String id = listed.split("\t", -1)[0];
        List<String> ids = cluster.get(PATH + "/messages?count=40").path("messages").values().stream()
                .map(message -> "'" + message.path("id").asString() + "'")
                .toList();
        start("{'action':'requeue','rate':1,'ids':" + ids + "}");
        await().until(() -> newestMove().path("moved").asInt(0) >= 1);

        Leaders.ensureOn(cluster, DEAD, 2);

        await().until(() -> !newestMove().path("state").asString("running").equals("running"));
        start("{'action':'requeue','ids':" + ids + "}");
        await().untilAsserted(
                        () -> assertThat(newestMove().path("state").asString()).isEqualTo("done"));
        assertThat(drain(WORK).stream().distinct())
                .containsExactlyElementsOf(
                        IntStream.range(0, 40).mapToObj(RedriveIT::body).toList());
        assertThat(cluster.api("GET", PATH + "/messages/" + id + "/body", "").body())
                .isEqualTo(body(1234));
        Path file = directory.resolve("body");
        cluster.ctl(1, "show_message", DEAD, id, "--output", file.toString());
        assertThat(file).hasContent(body(1234));
        assertThat(cluster.ctl(3, "delete_messages", DEAD, "--ids", id).out()).startsWith("Deleted 1,");
        assertThat(cluster.ctl(1, "count_messages", DEAD, "-s").out()).isEqualTo("rejected\t" + WORK + "\t1959\n");

        assertThat(cluster.get(PATH + "/messages?text=sesame").path("matched").asInt(-1))
                .isZero();
        start("{'action':'delete','filter':{'text':'sesame'}}");
        await().until(
                        () -> cluster.get("/api/timeline?last=100").toString(),
                        json -> json.indexOf("delete messages") < json.lastIndexOf("delete messages"));
        assertThat(cluster.get("/api/timeline?last=100").toString()).doesNotContain("sesame");
        try (var files = Files.list(cluster.directory())) {
            assertThat(files.filter(log -> log.toString().endsWith(".log")))
                    .isNotEmpty()
                    .allSatisfy(log -> assertThat(log).content().doesNotContain("sesame", "order 1234"));
        }
    }

    private void awaitMirrors(int count) {
        cluster.awaitInSync(WORK, count);
        cluster.awaitInSync(DEAD, count);
    }

    private int count(String queue) throws Exception {
        return cluster.get("/api/queues/%2F/" + queue).path("messages").asInt(-1);
    }

    private void start(String request) throws Exception {
        BrokerCluster.Answer response = cluster.api("POST", PATH + "/moves", request.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isEqualTo(201);
    }

    private JsonNode newestMove() throws Exception {
        return cluster.get(PATH + "/moves").path(0);
    }

    private static String body(int number) {
        return "order " + number + (number % 2 == 0 ? " is even" : " is odd");
    }

    private static List<String> bodies(int parity) {
        return IntStream.range(0, MESSAGES)
                .filter(i -> i % 2 == parity)
                .mapToObj(RedriveIT::body)
                .toList();
    }

    private List<String> drain(String queue) throws Exception {
        try (Connection connection = cluster.connect(cluster.leader(queue))) {
            Channel channel = connection.createChannel();
            List<String> bodies = new ArrayList<>();
            for (GetResponse next = channel.basicGet(queue, true); next != null; next = channel.basicGet(queue, true)) {
                bodies.add(new String(next.getBody(), UTF_8));
            }
            return bodies;
        }
    }
}
