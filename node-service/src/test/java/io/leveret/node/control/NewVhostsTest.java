package io.leveret.node.control;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A vhost gets the defaults of the settings, however it comes to be, and only then. */
class NewVhostsTest {
    private static final Map<String, String> SETTINGS = Map.of(
            "LEVERET_SECRET", ControlFixture.SECRET,
            "LEVERET_DEFAULT_QUEUE_TYPE", "quorum",
            "LEVERET_VHOST_DEFAULTS", """
                    default_policies.operator.short.max_length=5
                    default_limits.vhosts.all.max_queues=3
                    default_users.app.password=tea
                    default_users.guest.password=other
                    """);

    @Test
    void byRequestAndByImport(@TempDir Path directory) throws Exception {
        try (ControlFixture node = new ControlFixture(directory, SETTINGS)) {
            expect(204, node.ask("POST", "/definitions", """
                    {"vhosts": [{"name": "a", "default_queue_type": "undefined"}, {"name": "b", "default_queue_type": "classic"}]}"""));
            expect(201, node.ask("PUT", "/vhosts/c", "{\"default_queue_type\": \"undefined\"}"));
            expect(201, node.ask("PUT", "/vhosts/d", "{\"default_queue_type\": \"classic\"}"));

            for (String vhost : "a b c d".split(" ")) {
                assertThat(node.get("/vhosts/" + vhost).body().contains("quorum"))
                        .as(vhost)
                        .isEqualTo("ac".contains(vhost));
                expect(200, "\"max-length\":5", node.get("/operator-policies/" + vhost));
                expect(200, "\"max-queues\":3", node.get("/vhost-limits/" + vhost));
                logIn(node, vhost, "app", "tea");
                logIn(node, vhost, "guest", "guest");
            }

            expect(204, node.ask("DELETE", "/operator-policies/a/short", ""));
            expect(204, node.ask("PUT", "/vhosts/a", "{}"));
            expect(204, node.ask("POST", "/definitions", "{\"vhosts\": [{\"name\": \"a\"}]}"));
            expect(200, "[]", node.get("/operator-policies/a"));
        }
    }

    private static void logIn(ControlFixture node, String vhost, String user, String password) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://" + user + ":" + password + "@127.0.0.1:" + node.amqpPort + "/" + vhost);
        try (Connection connection = factory.newConnection()) {
            assertThat(connection.isOpen()).isTrue();
        }
    }

    @Test
    void atTheFirstStart() {
        assertThat(NodeConfig.fromEnvironment(SETTINGS)
                        .bootstrap()
                        .formCommand(null, new SecureRandomness())
                        .changes())
                .hasAtLeastOneElementOfType(DefinitionChange.SetVhostSettings.class)
                .hasAtLeastOneElementOfType(DefinitionChange.PutOperatorPolicy.class)
                .filteredOn(DefinitionChange.PutUser.class::isInstance)
                .extracting(
                        each -> ((DefinitionChange.PutUser) each).user().name().value())
                .containsExactly("guest", "app");
    }
}
