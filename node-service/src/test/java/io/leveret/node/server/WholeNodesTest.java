package io.leveret.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.LoggedErrors;
import io.leveret.node.SignedRequests;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.http.ControlServer;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.testing.FreePorts;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Whole nodes with their control APIs, in this process. */
@Timeout(300)
public abstract class WholeNodesTest {
    public static final int MESSAGES = 200;

    @TempDir
    public Path directory;

    public final Queue<String> fatal = new ConcurrentLinkedQueue<>();
    public final List<Node> nodes = new ArrayList<>();
    final Iterator<Integer> ports = FreePorts.choose(30).iterator();
    public final ExecutorService threads = Executors.newCachedThreadPool();

    public final class Node {
        public final Map<String, String> environment = new HashMap<>();
        public final MemberAddress address;
        final int amqpPort = ports.next();
        public NodeProcess process;
        public ControlServer server;

        public Node(String name, Map<String, String> further, Node... listed) throws Exception {
            address = new MemberAddress(
                    new NodeName(name), "127.0.0.1", ports.next(), ports.next(), ports.next(), ports.next());
            environment.putAll(further);
            environment.put("LEVERET_SECRET", ControlFixture.SECRET);
            environment.put("LEVERET_NODE_NAME", name);
            // These tests expect exact in-sync sets, also on a busy machine.
            environment.putIfAbsent("LEVERET_MIRROR_LAG_MILLIS", "0");
            environment.putIfAbsent("LEVERET_LEADER_SILENCE_MILLIS", "0");
            environment.put(
                    "LEVERET_INITIAL_MEMBERS",
                    address + Stream.of(listed).map(each -> "," + each.address).collect(Collectors.joining()));
            environment.put("LEVERET_AMQP_PORT", String.valueOf(amqpPort));
            environment.putIfAbsent("LEVERET_DATA", directory.resolve(name).toString());
            process = newProcess();
            listen();
            nodes.add(this);
        }

        public void listen() throws Exception {
            server = new ControlServer(
                    new InetSocketAddress(address.host(), address.controlPort()),
                    new ControlApi(process::components)
                            .servlet(
                                    process,
                                    ControlFixture.SECRET,
                                    new SystemClock(),
                                    new SecureRandomness(),
                                    new ControlTls(null, false)),
                    () -> true);
        }

        /** Lets a node that has not started yet read its environment again. */
        public void configureAgain() throws Exception {
            server.close();
            process = newProcess();
            listen();
        }

        public NodeProcess newProcess() {
            return new NodeProcess(
                    NodeConfig.fromEnvironment(environment),
                    (what, cause) -> fatal.add(what + ": " + cause),
                    "1",
                    null,
                    isReady -> {});
        }

        /** Ends the process without a word to the others. */
        public void kill() {
            server.close();
            process.abandon();
        }

        /** A new process after {@link #kill}, whose broker has not started yet. */
        public Node revived() throws Exception {
            process = newProcess();
            listen();
            return this;
        }

        public Path data() {
            return Path.of(environment.get("LEVERET_DATA"));
        }

        public RatisMetadataStore store() {
            return (RatisMetadataStore) BrokerProbe.of(process).store();
        }

        public void awaitMembers(String... names) {
            await().untilAsserted(() -> {
                assertThat(store().voters()).map(NodeName::value).containsExactlyInAnyOrder(names);
                assertThat(store().cluster().nodes().keySet())
                        .map(NodeName::value)
                        .containsExactly(names);
                assertThat(process.memberControl().discoveryResponse().members())
                        .map(each -> each.name().value())
                        .containsExactly(names);
            });
        }

        public HttpResponse<String> ask(String method, String path, String body) throws Exception {
            return SignedRequests.send(address, method, "/control" + path, body, "");
        }

        public void awaitStatus(String... parts) {
            await().untilAsserted(
                            () -> assertThat(ask("GET", "/members", "").body()).contains(parts));
        }

        public Connection connect() throws Exception {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setPort(amqpPort);
            return factory.newConnection();
        }

        public void fill(String queue) throws Exception {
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

        public void expectAll(String queue) throws Exception {
            try (Connection connection = connect()) {
                Channel channel = connection.createChannel();
                for (int i = 0; i < MESSAGES; i++) {
                    assertThat(channel.basicGet(queue, false).getBody()).containsExactly((byte) i);
                }
            }
        }
    }

    @BeforeEach
    void watchErrors() {
        LoggedErrors.watch();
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

    /** The node is idle, so its files are what a snapshot of its disk would have. */
    public Path snapshot(Node node) {
        Path copy = directory.resolve("snapshot-" + node.address.name());
        await().ignoreExceptions().until(() -> {
            FileTree.delete(copy);
            byte[] before = Files.readAllBytes(node.data().resolve("metadata/progress"));
            FileSystemUtils.copyRecursively(node.data(), copy);
            return Arrays.equals(before, Files.readAllBytes(node.data().resolve("metadata/progress")));
        });
        return copy;
    }

    public void atOnce(Consumer<NodeProcess> action, Node... all) throws Exception {
        List<Callable<Object>> calls = Stream.of(all)
                .map(each -> Executors.callable(() -> action.accept(each.process)))
                .toList();
        for (Future<Object> each : threads.invokeAll(calls)) {
            each.get();
        }
    }
}
