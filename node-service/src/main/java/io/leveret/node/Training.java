package io.leveret.node;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.log.NodeLog;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.WorkerPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a cluster of two nodes in this process, and sends messages through a mirrored queue. {@code bin/prepare-node}
 * archives the classes that this loads, and a node may warm up with it. The nodes use free ports of the loopback address.
 */
public final class Training {
    private static final Logger LOG = LoggerFactory.getLogger(Training.class);

    /** Publisher and consumer, each at the leader or at the mirror. */
    private static final int ROLES = 4;

    private static final int BATCHES = 10;
    private static final int ACKED_TOGETHER = 10;
    private static final String LOOPBACK = "127.0.0.1";
    private static final int PORTS_OF_NODE = 6;
    private static final int BATCH = 200;
    private static final int BODY_BYTES = 100;
    private static final long SECONDS_MAX = 120;
    private static final String QUEUE = "training";
    private static final String DEFINITIONS = """
            {"policies": [{"vhost": "/", "name": "all", "pattern": ".*", "definition": {"ha-mode": "all"}}]}""";

    private Training() {}

    /** @param arguments an empty folder, which the caller deletes */
    @SuppressWarnings("IllegalCatch") // the threads of the nodes would keep the process alive
    public static void main(String[] arguments) {
        int status = 0;
        try {
            NodeLog.configure("info", "");
            run(Path.of(arguments[0]), 1);
        } catch (Exception e) {
            LOG.error("the CDS training run failed", e);
            status = 1;
        }
        Runtime.getRuntime().halt(status);
    }

    /** Lets Java compile the path of a message before clients come. A failure only costs that, but a fatal fault, such as a failed fsync, halts the process. */
    @SuppressWarnings("IllegalCatch") // the node can serve without it
    static void warmUp(int messages) {
        LOG.info("warming up with {} messages", messages);
        try {
            Path folder = Files.createTempDirectory("leveret-warm-up");
            try (CloseStack after = new CloseStack()) {
                after.add(() -> FileTree.delete(folder));
                after.add(NodeLog.errorsOnly());
                run(folder, messages);
            }
        } catch (Exception e) {
            LOG.warn("JIT warm-up failed, so the first messages will be slower: {}", e.toString());
        }
    }

    private static void run(Path folder, int messages) throws Exception {
        List<NodeConfig> nodes = configure(folder);
        try (CloseStack opened = new CloseStack()) {
            WorkerPool starts = opened.add(new WorkerPool("training", nodes.size(), 1));
            CompletableFuture.allOf(nodes.stream()
                            .map(each -> {
                                ServedNode node = new ServedNode(each);
                                opened.add(node::abandon);
                                return CompletableFuture.runAsync(node::boot, starts);
                            })
                            .toArray(CompletableFuture[]::new))
                    .get(SECONDS_MAX, TimeUnit.SECONDS);
            // Java compiles only the branches that it has seen, so the roles change often.
            for (int round = 0; round < Math.max(ROLES, messages / (BATCHES * BATCH)); round++) {
                try (Connection from = connect(nodes.get(round % 2));
                        Connection to = connect(nodes.get(round / 2 % 2))) {
                    publishAndConsume(
                            from.createChannel(), to.createChannel(), messages < BATCHES * BATCH ? 1 : BATCHES);
                }
            }
        }
    }

    private static List<NodeConfig> configure(Path folder) throws Exception {
        Iterator<Integer> ports = freePorts(2 * PORTS_OF_NODE).iterator();
        List<MemberAddress> members = Stream.of("a@localhost", "b@localhost")
                .map(name -> new MemberAddress(
                        new NodeName(name), LOOPBACK, ports.next(), ports.next(), ports.next(), ports.next()))
                .toList();
        byte[] random = new byte[Long.BYTES * 2];
        new SecureRandomness().fill(random);
        Map<String, String> settings = new HashMap<>(Map.of(
                "LEVERET_INITIAL_MEMBERS",
                members.get(0) + "," + members.get(1),
                "LEVERET_SECRET",
                HexFormat.of().formatHex(random),
                "LEVERET_DEFAULT_PASS",
                HexFormat.of().formatHex(random),
                "LEVERET_BIND",
                LOOPBACK,
                "LEVERET_DISK_FREE_LIMIT",
                "1MB",
                "LEVERET_LOAD_DEFINITIONS",
                Files.writeString(folder.resolve("definitions.json"), DEFINITIONS)
                        .toString()));
        List<NodeConfig> nodes = new ArrayList<>();
        for (MemberAddress each : members) {
            settings.put("LEVERET_NODE_NAME", each.name().value());
            settings.put("LEVERET_DATA", folder.resolve(each.name().value()).toString());
            settings.put("LEVERET_AMQP_PORT", ports.next().toString());
            settings.put("LEVERET_METRICS_PORT", ports.next().toString());
            nodes.add(NodeConfig.fromEnvironment(
                    RabbitMqSettings.read(settings, RabbitMqSettings.hostName()).environment()));
        }
        return nodes;
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        try (CloseStack sockets = new CloseStack()) {
            while (ports.size() < count) {
                ports.add(sockets.add(new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK)))
                        .getLocalPort());
            }
        }
        return ports;
    }

    private static Connection connect(NodeConfig node) throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(LOOPBACK);
        factory.setPort(node.amqp().port());
        factory.setPassword(node.firstStart().password());
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private static void publishAndConsume(Channel publisher, Channel consumer, int batches)
            throws IOException, TimeoutException, InterruptedException {
        publisher.queueDeclare(QUEUE, true, false, false, null);
        publisher.queueBind(QUEUE, "amq.direct", QUEUE);
        publisher.confirmSelect();
        consumer.basicQos(BATCH);
        CountDownLatch delivered = new CountDownLatch(batches * BATCH);
        consumer.basicConsume(
                QUEUE,
                (tag, delivery) -> {
                    long number = delivery.getEnvelope().getDeliveryTag();
                    if (number % ACKED_TOGETHER == 0) {
                        consumer.basicAck(number, true);
                    }
                    delivered.countDown();
                },
                tag -> {});
        for (int batch = 0; batch < batches; batch++) {
            for (int i = 0; i < BATCH; i++) {
                publisher.basicPublish(
                        batch % 2 == 0 ? "amq.direct" : "",
                        QUEUE,
                        batch == 1 ? MessageProperties.BASIC : MessageProperties.PERSISTENT_BASIC,
                        new byte[BODY_BYTES + i]);
            }
            publisher.waitForConfirmsOrDie(TimeUnit.SECONDS.toMillis(SECONDS_MAX));
        }
        if (!delivered.await(SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new TimeoutException("timed out waiting for the warm-up messages");
        }
    }
}
