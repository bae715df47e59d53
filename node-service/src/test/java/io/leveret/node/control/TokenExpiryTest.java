package io.leveret.node.control;

import static io.leveret.node.control.ExternalUsers.USER;
import static io.leveret.node.control.ExternalUsers.authenticate;
import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections that outlast their tokens. {@link ExternalLoginsTest} covers those that are closed. */
class TokenExpiryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static Connection connect(ControlFixture node, String token) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        factory.setPassword(token);
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    @Test
    void consumersAndInternalPermissionsOutlastTheToken(@TempDir Path directory) throws Exception {
        try (ExternalUsers users = new ExternalUsers()) {
            Map<String, String> settings = users.settings();
            settings.put("LEVERET_AUTH_BACKENDS", "oauth2+internal,oauth2");
            settings.put("LEVERET_AUTH_EXPIRY_GRACE_SECONDS", "never");
            users.grant("oauth2", Set.of("read:orders"));
            try (ControlFixture node = new ControlFixture(directory, settings)) {
                expect(201, node.ask("PUT", "/users/u", "{\"password\":\"p\",\"tags\":\"management\"}"));
                expect(
                        201,
                        node.ask("PUT", "/permissions/%2F/u", "{\"configure\":\"\",\"write\":\".*\",\"read\":\"\"}"));
                expect(201, node.ask("PUT", "/queues/%2F/orders", "{}"));
                outlastTokens(node, users);
            }
        }
    }

    private static void outlastTokens(ControlFixture node, ExternalUsers users) throws Exception {
        Instant expiry = Instant.now().plusSeconds(8);
        String internalUserToken = users.token(USER, expiry);
        try (Connection publisher = connect(node, internalUserToken);
                Connection consumer = connect(node, users.token("billing", expiry))) {
            String ticket = ExternalUsers.caller(node, internalUserToken);
            CompletableFuture<byte[]> delivered = new CompletableFuture<>();
            consumer.createChannel()
                    .basicConsume("orders", true, (tag, message) -> delivered.complete(message.getBody()), tag -> {});

            await().atMost(PATIENCE).until(() -> Instant.now().isAfter(expiry));

            publisher.createChannel().basicPublish("", "orders", null, new byte[] {7});
            assertThat(delivered).succeedsWithin(PATIENCE).isEqualTo(new byte[] {7});
            Channel channel = consumer.createChannel();
            assertThatThrownBy(() -> channel.basicGet("orders", true))
                    .cause()
                    .hasMessageContaining("the token has expired");
            assertThat(consumer.isOpen()).isTrue();
            expect(401, authenticate(node, "?with=token", internalUserToken));
            expect(401, authenticate(node, "?with=ticket", ticket));
        }
    }
}
