package io.leveret.node.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishers whose account or backend changes, on a node that checks their permissions every second. */
class RunningClientsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration SEVERAL_CHECKS = Duration.ofSeconds(3);
    private static final Set<String> PUBLISHING = Set.of("write:amq.fanout");

    private static ExternalUsers users;
    private static ControlFixture node;

    private final List<Channel> publishers = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        users = new ExternalUsers();
        Map<String, String> settings = users.settings();
        settings.put("LEVERET_AUTH_RECHECK_SECONDS", "1");
        node = new ControlFixture(directory, settings);
        await().atMost(PATIENCE).until(() -> !node.get("/auth-backends").body().contains("\"fault\":\""));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
        users.close();
    }

    @AfterEach
    void disconnect() throws Exception {
        publishers.forEach(channel -> channel.getConnection().abort());
        users.isServiceBroken = false;
        users.setDirectoryPassword("ldap");
    }

    private void startPublishers(String backend) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        factory.setUsername(ExternalUsers.USER);
        factory.setPassword(users.grant(backend, PUBLISHING));
        factory.setAutomaticRecoveryEnabled(false);
        for (int i = 0; i < 5; i++) {
            Connection connection = factory.newConnection();
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            publishers.add(channel);
        }
        publish();
    }

    private boolean publish() throws Exception {
        for (Channel channel : publishers) {
            if (channel.isOpen()) {
                channel.basicPublish("amq.fanout", "", null, new byte[1]);
                channel.waitForConfirmsOrDie(PATIENCE.toMillis());
            }
        }
        return publishers.stream().allMatch(Channel::isOpen);
    }

    private void expectRevocationToApply(String backend) throws Exception {
        users.grant(backend, Set.of());
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> !publish() && publishers.stream().noneMatch(Channel::isOpen));
        assertThat(publishers)
                .allSatisfy(channel -> assertThat(channel.getCloseReason()).hasMessageContaining("ACCESS_REFUSED"));
    }

    @Test
    void theyOutlastTheirPasswordButNotTheirGroup() throws Exception {
        startPublishers("ldap");
        users.refusedBinds.set(0);
        users.setDirectoryPassword("new");
        // A refused login takes the recent bind out of the pool, which checks would otherwise reuse for 30 seconds.
        ControlFixture.expect(401, ExternalUsers.authenticate(node, "?with=password", "ldap"));

        await().atMost(PATIENCE).during(SEVERAL_CHECKS).until(this::publish);
        assertThat(users.refusedBinds).hasValueLessThanOrEqualTo(2);
        expectRevocationToApply("ldap");
    }

    @Test
    void theyOutlastAnOutageButNotTheDenialAfterIt() throws Exception {
        startPublishers("http");
        users.isServiceBroken = true;

        await().atMost(PATIENCE).during(SEVERAL_CHECKS).until(this::publish);
        users.isServiceBroken = false;
        expectRevocationToApply("http");
    }
}
