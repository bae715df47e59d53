package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.Networks;
import io.leveret.node.LoggedLines;
import io.leveret.node.clients.ConnectionStatistics;
import io.leveret.testing.FreePorts;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The official client on 127.0.0.7 reaches a node through the real HAProxy on 127.0.0.2. */
@Timeout(120)
class HaproxyTest {
    private static final String PROGRAM = "/usr/sbin/haproxy";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"send-proxy, false", "send-proxy-v2, false", "send-proxy, true", "send-proxy-v2, true"})
    void theNodeSeesTheClient(String option, boolean isTls) throws Exception {
        assertThat(Path.of(PROGRAM)).as("HAProxy, which .ci/install installs").isExecutable();
        SelfSignedTls tls = new SelfSignedTls();
        int port = FreePorts.choose(1).get(0);
        try (LoggedLines log = new LoggedLines();
                MemoryBroker broker = new MemoryBroker(
                        2, 0, settings -> settings.withTls(tls.on(0)).withProxies(new Networks("127.0.0.2")))) {
            Process haproxy = start(port, (isTls ? broker.server.tlsPort() : broker.port) + " " + option, broker.port);
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(port);
            factory.setAutomaticRecoveryEnabled(false);
            factory.setSocketConfigurator(socket -> socket.bind(new InetSocketAddress("127.0.0.7", 0)));
            if (isTls) {
                factory.useSslProtocol(tls.context());
            }
            try (Connection connection = await().atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(factory::newConnection, Connection::isOpen)) {
                Channel channel = connection.createChannel();
                String queue = channel.queueDeclare().getQueue();
                channel.confirmSelect();
                channel.basicPublish("", queue, null, new byte[300_000]);
                channel.waitForConfirmsOrDie(30_000);
                assertThat(channel.basicGet(queue, true).getBody()).hasSize(300_000);

                ConnectionStatistics listed = broker.server
                        .connections()
                        .connections()
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS)
                        .get(0);
                assertThat(listed.peerHost() + " -> " + listed.port()).isEqualTo("127.0.0.7 -> " + port);
                assertThat(listed.tls() != null).isEqualTo(isTls);
                assertThat(log.has("connection from /127.0.0.2"))
                        .as("health checks are logged")
                        .isFalse();
            } finally {
                haproxy.destroyForcibly().waitFor();
            }
        }
    }

    /** The health check sends no header, like that of deploy/haproxy/haproxy.cfg. */
    private Process start(int port, String server, int checkedPort) throws Exception {
        Path configuration =
                Files.writeString(directory.resolve("haproxy.cfg"), """
                listen amqp
                    bind 127.0.0.1:%d
                    mode tcp
                    timeout connect 30s
                    timeout client 60s
                    timeout server 60s
                    server node 127.0.0.1:%s source 127.0.0.2 check port %d inter 100ms fall 100
                """.formatted(port, server, checkedPort));
        return new ProcessBuilder(PROGRAM, "-db", "-f", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("haproxy.log").toFile())
                .start();
    }
}
