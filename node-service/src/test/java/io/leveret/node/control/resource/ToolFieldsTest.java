package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import io.leveret.node.control.http.Json;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The fields of RabbitMQ 3.13 that Terraform, Telegraf and rabbitmqadmin v2 read. */
class ToolFieldsTest {
    private static final String SAMPLES =
            "?lengths_age=60&lengths_incr=5&msg_rates_age=60&msg_rates_incr=5&data_rates_age=60&data_rates_incr=5";

    @TempDir
    static Path directory;

    private static ControlFixture node;
    private static Connection connection;

    @BeforeAll
    static void start() throws Exception {
        node = new ControlFixture(directory);
        ConnectionFactory clients = new ConnectionFactory();
        clients.setPort(node.amqpPort);
        connection = clients.newConnection();
    }

    @AfterAll
    static void stop() throws Exception {
        connection.close();
        node.close();
    }

    private static JsonNode get(String path) {
        return Json.MAPPER.readTree(node.get(path).body());
    }

    @Test
    void aVhostGivesBackTheQueueTypeThatWasSet() {
        expect(201, node.ask("PUT", "/vhosts/typed", "{\"description\":\"d\",\"default_queue_type\":\"classic\"}"));
        assertThat(get("/vhosts/typed").findValuesAsString("default_queue_type"))
                .containsExactly("classic", "classic");
        expect(
                200,
                "\"metadata\":{\"description\":\"d\",\"tags\":[],\"default_queue_type\":\"classic\"}",
                node.get("/definitions"));
        expect(204, node.ask("PUT", "/vhosts/typed", "{\"default_queue_type\":\"undefined\"}"));
        assertThat(get("/vhosts/typed").findValuesAsString("default_queue_type"))
                .containsExactly("undefined");
    }

    @Test
    void aConsumerShowsTheTimeoutOfItsQueueOrOfTheNode() throws Exception {
        try (Channel channel = connection.createChannel()) {
            for (Map<String, Object> arguments :
                    List.<Map<String, Object>>of(Map.of(), Map.of("x-consumer-timeout", 90_000))) {
                channel.basicConsume(
                        channel.queueDeclare("", false, true, true, arguments).getQueue(),
                        new DefaultConsumer(channel));
            }
            assertThat(get("/consumers").findValuesAsString("consumer_timeout"))
                    .containsExactlyInAnyOrder("1800000", "90000");
        }
    }

    @Test
    void listsHaveSamplesUnlessThatMakesThemTooLarge() throws Exception {
        try (Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            channel.basicPublish("", channel.queueDeclare().getQueue(), null, new byte[1]);
            channel.waitForConfirmsOrDie();
            for (String list :
                    List.of("/queues", "/queues/%2F", "/exchanges", "/vhosts", "/connections", "/channels")) {
                await().untilAsserted(() -> assertThat(get(list + SAMPLES).findValues("samples"))
                        .as(list)
                        .isNotEmpty()
                        .allMatch(each -> each.size() == 13));
                assertThat(get(list).findValues("samples")).isEmpty();
            }
            for (int i = 0; i < 50; i++) {
                channel.queueDeclare();
            }
            assertThat(get("/queues?lengths_age=999&lengths_incr=1").findValues("samples"))
                    .isEmpty();
        }
    }

    @Test
    void aChangeInAMissingVhostIsNotFound() {
        expect(404, "vhost_not_found", node.ask("PUT", "/queues/absent/q", "{}", "guest"));
        expect(404, "vhost_not_found", node.ask("POST", "/bindings/absent/e/x/q/q", "{}", "guest"));
        expect(404, node.ask("DELETE", "/exchanges/absent/x", "", "guest"));
        expect(404, node.ask("DELETE", "/queues/absent/q/contents", "", "guest"));
    }

    @Test
    void anImportSkipsReservedQueuesAndARestoreKeepsThem() {
        String file = """
                {"queues":[{"name":"amq.gen-1","vhost":"/","durable":true}],
                 "bindings":[{"source":"amq.direct","vhost":"/","destination":"amq.gen-1","destination_type":"queue"}]}""";
        expect(200, "\"counts\":{\"skipped\":2}", node.ask("POST", "/definitions?report=true", file));
        expect(404, node.get("/queues/%2F/amq.gen-1"));
        expect(200, "\"counts\":{\"created\":2}", node.ask("POST", "/definitions?report=true&restore=true", file));
        expect(204, node.ask("POST", "/definitions?restore=true", file.replace("gen-1", "delayed.x")));
        expect(404, node.get("/queues/%2F/amq.delayed.x"));
    }

    @Test
    void gettingNoMessagesIsAnEmptyList() {
        expect(201, node.ask("PUT", "/queues/%2F/none-wanted", "{}"));
        expect(
                200,
                "[]",
                node.ask(
                        "POST",
                        "/queues/%2F/none-wanted/get",
                        "{\"count\":0,\"ackmode\":\"ack_requeue_true\",\"encoding\":\"auto\"}"));
    }
}
