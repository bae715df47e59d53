package io.leveret.node;

import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.util.concurrent.CountDownLatch;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.HexFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Iterator;
import java.util.List;
import org.slf4j.LoggerFactory;
import java.util.Map;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.nio.file.Path;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.runtime.SecureRandomness;
import java.util.stream.Stream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import io.leveret.node.runtime.WorkerPool;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import java.net.ServerSocket;
/**
 * Runs a cluster of two nodes in this process, sends some messages through a mirrored queue, and ends. {@code
 * bin/prepare-node} archives the classes that this loads. The nodes use free ports of the loopback address.
 */
public final class Training {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int PORTS_OF_NODE = 6;
    private static final int MESSAGES = 100;
    private static final long SECONDS_MAX = 300;
    private static final String QUEUE = "training";
    private static final String DEFINITIONS = """
            {"policies": [{"vhost": "/", "name": "all", "pattern": ".*", "definition": {"ha-mode": "all"}}]}""";

    private Training() {}

    /** @param arguments an empty folder, which the caller deletes */
    @SuppressWarnings("IllegalCatch") // the threads of the nodes would keep the process alive
    public static void main(String[] arguments) {
        int status = 0;
        try {
            run(Path.of(arguments[0]));
        } catch (Exception e) {
            LoggerFactory.getLogger(Training.class).error("the training has failed", e);
            status = 1;
        }
        Runtime.getRuntime().halt(status);
    }

    private static void run(Path folder) throws Exception {
        NodeLog.configure("info");
        List<NodeConfig> nodes = configure(folder);
        List<NodeApplication> running = nodes.stream().map(NodeApplication::new).toList();
try (WorkerPool starts = new WorkerPool("training", nodes.size(), 1)) {
            CompletableFuture.allOf(running.stream()
                            .map(each -> CompletableFuture.runAsync(each::boot, starts))
                            .toArray(CompletableFuture[]::new))
                    .get(SECONDS_MAX, TimeUnit.SECONDS);
        }
        for (NodeConfig each : nodes) {
            publishAndConsume(each);
        }
        // Hazelcast starts last, and a stop waits for it.
        running.get(0).close();
    }

    private static List<NodeConfig> configure(Path folder) throws Exception {
        Iterator<Integer> ports = freePorts(2 * PORTS_OF_NODE).iterator();
        List<MemberAddress> members = Stream.of("a@localhost", "b@localhost")
                .map(name -> new MemberAddress(new NodeName(name), LOOPBACK, ports.next(), ports.next(), ports.next(), ports.next()))
                .toList();
        byte[] random = new byte[Long.BYTES * 2];
        new SecureRandomness().fill(random);
        Map<String, String> settings = new HashMap<>(Map.of(
                "LEVERET_INITIAL_MEMBERS", members.get(0) + "," + members.get(1),
                "LEVERET_SECRET", HexFormat.of().formatHex(random),
                "LEVERET_DEFAULT_PASS", HexFormat.of().formatHex(random),
                "LEVERET_BIND", LOOPBACK,
                "LEVERET_DISK_FREE_LIMIT", "1MB",
                "LEVERET_LOAD_DEFINITIONS", Files.writeString(folder.resolve("definitions.json"), DEFINITIONS).toString()));
        List<NodeConfig> nodes = new ArrayList<>();
        for (MemberAddress each : members) {
            settings.put("LEVERET_NODE_NAME", each.name().value());
            settings.put("LEVERET_DATA", folder.resolve(each.name().value()).toString());
            settings.put("LEVERET_AMQP_PORT", ports.next().toString());
            settings.put("LEVERET_METRICS_PORT", ports.next().toString());
            nodes.add(NodeConfig.fromEnvironment(RabbitMqSettings.read(settings, RabbitMqSettings.hostName()).environment()));
        }
        return nodes;
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        try (Opened sockets = new Opened()) {
            while (ports.size() < count) {
                ports.add(sockets.add(new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK))).getLocalPort());
            }
        }
        return ports;
    }

    private static void publishAndConsume(NodeConfig node) throws IOException, TimeoutException, InterruptedException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(LOOPBACK);
        factory.setPort(node.amqp().port());
        factory.setPassword(node.firstStart().password());
        try (Connection connection = factory.newConnection(); Channel channel = connection.createChannel()) {
            channel.queueDeclare(QUEUE, true, false, false, null);
            channel.queueBind(QUEUE, "amq.topic", "#");
            channel.confirmSelect();
            channel.basicQos(1);
            CountDownLatch acked = new CountDownLatch(MESSAGES);
            channel.basicConsume(QUEUE, (tag, delivery) -> {
                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                acked.countDown();
            }, tag -> {});
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("amq.topic", QUEUE, MessageProperties.PERSISTENT_BASIC, new byte[i]);
            }
            if (!acked.await(SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new TimeoutException("the messages were not delivered");
            }
        }
    }
}
