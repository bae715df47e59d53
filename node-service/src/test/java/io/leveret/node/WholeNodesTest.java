package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.RatisMetadataStore;
import io.leveret.node.control.ControlApi;
import io.leveret.node.control.ControlServer;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes with their control APIs, in this process. */
@Timeout(300)
abstract class WholeNodesTest {
    static final int MESSAGES = 200;

    @TempDir
    Path folder;

    final Queue<String> fatal = new ConcurrentLinkedQueue<>();
    final List<Node> nodes = new ArrayList<>();
    final Iterator<Integer> ports = FreePorts.choose(30).iterator();
    final ExecutorService threads = Executors.newCachedThreadPool();

    final class Node {
        final Map<String, String> environment = new HashMap<>();
        final MemberAddress address;
        final int amqpPort = ports.next();
        NodeProcess process;
        ControlServer server;

        Node(String name, Map<String, String> further, Node... listed) throws Exception {
            address = new MemberAddress(
                    new NodeName(name), "127.0.0.1", ports.next(), ports.next(), ports.next(), ports.next());
            environment.putAll(further);
            environment.put("LEVERET_SECRET", ControlFixture.SECRET);
            environment.put("LEVERET_NODE_NAME", name);
            environment.put(
                    "LEVERET_INITIAL_MEMBERS",
                    address + Stream.of(listed).map(each -> "," + each.address).collect(Collectors.joining()));
            environment.put("LEVERET_AMQP_PORT", String.valueOf(amqpPort));
            environment.putIfAbsent("LEVERET_DATA", folder.resolve(name).toString());
            process = newProcess();
            listen();
            nodes.add(this);
        }

        void listen() throws Exception {
            server = new ControlServer(
                    new InetSocketAddress(address.host(), address.controlPort()),
                    ControlApi.servlet(process, ControlFixture.SECRET, new SystemClock(), new SecureRandomness()),
                    () -> true);
        }

        /** Lets a node that has not started yet read its environment again. */
        void configureAgain() throws Exception {
            server.close();
            process = newProcess();
            listen();
        }

        NodeProcess newProcess() {
            return new NodeProcess(
                    NodeConfig.fromEnvironment(environment),
                    (what, cause) -> fatal.add(what + ": " + cause),
                    "1",
                    null,
                    isReady -> {});
        }

        /** Ends the process without a word to the others. */
        void kill() {
            server.close();
            process.abandon();
        }

        /** A new process after {@link #kill}, whose broker has not started yet. */
        Node revived() throws Exception {
            process = newProcess();
            listen();
            return this;
        }

        Path data() {
            return Path.of(environment.get("LEVERET_DATA"));
        }

        RatisMetadataStore store() {
            return (RatisMetadataStore) process.scope().store();
        }

        void awaitMembers(String... names) {
            await().untilAsserted(() -> {
                assertThat(store().voters()).map(NodeName::value).containsExactlyInAnyOrder(names);
                assertThat(store().cluster().nodes().keySet())
                        .map(NodeName::value)
                        .containsExactly(names);
                assertThat(process.member().greeting().members())
                        .map(each -> each.name().value())
                        .containsExactly(names);
            });
        }

        HttpResponse<String> ask(String method, String path, String body) throws Exception {
            return SignedRequests.send(address, method, "/control" + path, body, "");
        }

        void awaitStatus(String... parts) {
            await().untilAsserted(
                            () -> assertThat(ask("GET", "/members", "").body()).contains(parts));
        }

        Connection connect() throws Exception {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(amqpPort);
            return factory.newConnection();
        }

        void fill(String queue) throws Exception {
            try (Connection connection = connect()) {
                Channel channel = connection.createChannel();
                channel.queueDeclare(queue, true, false, false, null);
                channel.confirmSelect();
                for (int i = 0; i < MESSAGES; i++) {
                    channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[] {(byte) i});
                }
                channel.waitForConfirmsOrDie();
            }
        }

        void expectAll(String queue) throws Exception {
            try (Connection connection = connect()) {
                Channel channel = connection.createChannel();
                for (int i = 0; i < MESSAGES; i++) {
                    assertThat(channel.basicGet(queue, false).getBody()).containsExactly((byte) i);
                }
            }
        }
    }

    @AfterEach
    void stopAll() throws Exception {
        for (Node each : nodes) {
            each.server.close();
        }
        atOnce(NodeProcess::stopBroker, nodes.toArray(Node[]::new));
        threads.shutdownNow();
        assertThat(fatal).isEmpty();
    }

    void atOnce(Consumer<NodeProcess> action, Node... all) throws Exception {
        List<Callable<Object>> calls = Stream.of(all)
                .map(each -> Executors.callable(() -> action.accept(each.process)))
                .toList();
        for (Future<Object> each : threads.invokeAll(calls)) {
            each.get();
        }
    }
}
