package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.QueueName;
import io.leveret.node.control.http.Json;
import io.leveret.node.server.ControlFixture;
import io.leveret.testing.ErrorLines;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node records about the requests to its control API. */
class AuditedRequestsTest {
    private static ControlFixture node;

    @BeforeAll
    static void startNode(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
    }

    @AfterAll
    static void stopNode() throws Exception {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            PUT  | /policies/%2F/p                         | {'pattern':'^p$','definition':{'max-length':1}}
            PUT  | /queues/%2F/provisioned                 | {'durable':true}
            PUT  | /users/ann                              | {'password':'clover','tags':['management']}
            POST | /bindings/%2F/e/amq.topic/e/amq.fanout  | {'routing_key':'a','arguments':{'n':1}}
            POST | /definitions/%2F                        | {'exchanges':[{'name':'imported','type':'direct'}]}
            """)
    void aRepeatedRequestOfAProvisioningToolIsTraffic(String method, String path, String body) {
        for (int i = 0; i < 2; i++) {
            assertThat(node.ask(method, path, body.replace('\'', '"')).status()).isLessThan(300);
        }

        assertThat(list("topic=all&last=2", "topic")).startsWith("traffic").containsOnlyOnce("traffic");
    }

    @Test
    void aNewPasswordIsAChange() {
        expect(201, node.ask("PUT", "/users/bob", "{\"password\":\"hay\",\"tags\":[]}"));
        expect(204, node.ask("PUT", "/users/bob", "{\"password\":\"oats\",\"tags\":[]}"));

        assertThat(list("last=1", "reason")).containsExactly("The password was set or cleared.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "guest"})
    void aPurgeAndADeletionHaveTheirCountAndOutlastTraffic(String user) {
        String queue = "wages" + user;
        expect(201, node.ask("PUT", "/queues/%2F/" + queue, "{}"));
        publish(queue, 3);
        expect(204, node.ask("DELETE", "/queues/%2F/" + queue + "/contents", "", user));
        publish(queue, 1);
        expect(204, node.ask("DELETE", "/queues/%2F/" + queue, "", user));
        publish(queue, 5);
        expect(200, node.get("/aliveness-test/%2F"));

        assertThat(list("topic=audit&last=2", "reason"))
                .containsExactly("1 message was dropped.", "3 messages were dropped.");
        assertThat(list("topic=audit&last=2", "severity")).containsOnly("warning");
        assertThat(node.get("/node/timeline").body())
                .as("nodes of release 1.1.0 retain by the recorded topic")
                .contains("\"topic\":\"traffic\"");
    }

    @ParameterizedTest
    @CsvSource({
        "ack_requeue_false,    2, operations, warning, 2 messages were removed.",
        "reject_requeue_false, 1, operations, warning, 1 message was removed.",
        "ack_requeue_false,    0, traffic,    info,    ''",
        "ack_requeue_true,     2, traffic,    info,    ''"
    })
    void aGetIsAnAuditEntryIfItRemovesMessages(String mode, int count, String topic, String severity, String reason) {
        String queue = mode + count;
        expect(201, node.ask("PUT", "/queues/%2F/" + queue, "{}"));
        publish(queue, count);
        String get = "{\"count\":5,\"encoding\":\"auto\",\"ackmode\":\"" + mode + "\"}";
        expect(200, node.ask("POST", "/queues/%2F/" + queue + "/get", get));

        assertThat(list("topic=all&last=1", "topic")).containsExactly(topic);
        assertThat(list("topic=all&last=1", "severity")).containsExactly(severity);
        assertThat(list("topic=all&last=1", "reason")).containsExactly(reason);
    }

    @Test
    void replacingTheHashOfTheEmptyPasswordIsAChange() throws Exception {
        byte[] salt = new byte[4];
        byte[] hash = ByteBuffer.allocate(36)
                .put(salt)
                .put(MessageDigest.getInstance("SHA-256").digest(salt))
                .array();
        String user = "{\"password_hash\":\"%s\",\"tags\":[]}";
        expect(
                201,
                node.ask("PUT", "/users/cy", user.formatted(Base64.getEncoder().encodeToString(hash))));
        hash[0]++;
        expect(
                204,
                node.ask("PUT", "/users/cy", user.formatted(Base64.getEncoder().encodeToString(hash))));

        assertThat(list("last=1", "reason")).containsExactly("The password was set or cleared.");
    }

    @Test
    void anUnknownCountIsNotZero() {
        ErrorLines.expect("is out of service on this node");
        expect(201, node.ask("PUT", "/queues/%2F/broken", "{\"durable\":true}"));
        publish("broken", 1);
        node.breakQueue(QueueName.of("/", "broken"));
        await().until(() -> node.get("/queues/%2F/broken").body().contains("\"state\":\"down\""));
        expect(204, node.ask("DELETE", "/queues/%2F/broken", ""));

        assertThat(list("last=1", "reason")).singleElement().asString().contains("unknown");
    }

    @Test
    void theDeletionOfAVhostHasItsCount() {
        expect(201, node.ask("PUT", "/vhosts/gone", "{}"));
        for (String queue : List.of("a", "b")) {
            expect(201, node.ask("PUT", "/queues/gone/" + queue, "{}"));
            String message = "{\"routing_key\":\"" + queue + "\",\"payload\":\"m\",\"properties\":{}}";
            expect(200, node.ask("POST", "/exchanges/gone/amq.default/publish", message));
        }
        expect(204, node.ask("DELETE", "/vhosts/gone", ""));

        assertThat(list("last=1", "reason")).containsExactly("2 messages were dropped.");
    }

    @Test
    void aBadFilterIsRefused() {
        expect(400, "'since' must be", node.get("/timeline?since=yesterday"));
    }

    private static void publish(String queue, int count) {
        String message = "{\"routing_key\":\"" + queue + "\",\"payload\":\"m\",\"properties\":{}}";
        for (int i = 0; i < count; i++) {
            expect(200, node.ask("POST", "/exchanges/%2F/amq.default/publish", message));
        }
    }

    private static List<String> list(String query, String field) {
        return Json.MAPPER.readTree(node.get("/timeline?" + query).body()).values().stream()
                .map(entry -> entry.path(field).asString())
                .toList();
    }
}
