package io.leveret.node.server.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ConnectionEvictorTest {
    @TempDir
    private Path directory;

    private final List<Connection> connections = new ArrayList<>();
    private ControlFixture node;

    @BeforeEach
    void start() throws Exception {
        node = new ControlFixture(directory);
    }

    @AfterEach
    void stop() throws Exception {
        connections.forEach(Connection::abort);
        node.close();
    }

    private Connection connect(String vhost) throws Exception {
        return connect(new ConnectionFactory(), vhost);
    }

    private Connection connect(ConnectionFactory factory, String vhost) throws Exception {
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        factory.setVirtualHost(vhost);
        factory.setAutomaticRecoveryEnabled(false);
        Connection made = factory.newConnection();
        connections.add(made);
        return made;
    }

    private static void assertForced(Connection connection, String reason) {
        await().until(() -> !connection.isOpen());
        ShutdownSignalException end = connection.getCloseReason();
        assertThat(end.getReason()).isInstanceOfSatisfying(AMQP.Connection.Close.class, close -> {
            assertThat(close.getReplyCode()).isEqualTo(AMQP.CONNECTION_FORCED);
            assertThat(close.getReplyText()).contains(reason);
        });
    }

    @Test
    void aClientWhoseExclusiveQueuesTheClusterDeletedStartsOver() throws Exception {
        Connection owner = connect("/");
        Connection other = connect("/");
        owner.createChannel().queueDeclare("mine", false, true, false, null);
        other.createChannel().queueDeclare("shared", true, false, false, null);
        node.giveUp();
        assertForced(owner, "deleted the exclusive queues");
        assertThat(other.isOpen()).isTrue();
        Connection again = connect("/");
        await().ignoreExceptions()
                .until(() -> again.createChannel().queueDeclare("mine", false, true, false, null) != null);
    }

    @Test
    void aClientThatWouldMissACancelStartsOver() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setClientProperties(Map.of());
        Connection connection = connect(factory, "/");
        node.giveUp();
        assertForced(connection, "may have deleted queues");
    }

    @Test
    void clientsLeaveWithTheirVhostAndWithTheirUser() throws Exception {
        ControlFixture.expect(201, node.ask("PUT", "/vhosts/v", "{}"));
        ControlFixture.expect(
                201,
                node.ask("PUT", "/permissions/v/guest", "{\"configure\":\".*\",\"write\":\".*\",\"read\":\".*\"}"));
        Connection inVhost = connect("v");
        Connection other = connect("/");
        ControlFixture.expect(204, node.ask("DELETE", "/vhosts/v", ""));
        assertForced(inVhost, "vhost 'v' is deleted");
        assertThat(other.isOpen()).isTrue();
        ControlFixture.expect(204, node.ask("DELETE", "/users/guest", ""));
        assertForced(other, "user 'guest' is deleted");
    }
}
