package io.leveret.node;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.config.ClientListener;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.log.NodeLog;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.WorkerPool;
import io.leveret.node.server.NodeServer;
import io.leveret.node.training.TrainingClients;
import io.leveret.node.training.TrainingDevices;
import io.leveret.node.training.TrainingMonitor;
import io.leveret.node.training.TrainingPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an in-process cluster with a client workload on free loopback ports. {@code bin/prepare-node} uses it to cache
 * loaded classes and JIT profiles, and a starting node can use it to warm up the JIT.
 */
public final class Training {
    private static final Logger LOG = LoggerFactory.getLogger(Training.class);

    /** Property that repeats the workload to collect JIT profiles for an AOT cache. A CDS archive needs one pass. */
    private static final String PROFILES_PROPERTY = "leveret.training.profiles";

    /** Nearly all of a cache becomes resident, so MQTT's classes are left out for a node that will not use them. */
    private static final boolean TRAINS_MQTT = Boolean.parseBoolean(System.getenv("LEVERET_MQTT"));

    private static final int PROFILED_MESSAGES = 40_000;
    private static final int PROFILED_ROUNDS = 120;
    private static final int PROFILED_RECONNECTS = 200;
    private static final int PROFILED_DEVICE_ROUNDS = 48;
    private static final int DEVICE_ROUNDS = 6;
    private static final int MESSAGES_PER_RECONNECT = 100;
    private static final int RECONNECTING_THREADS = 16;
    private static final int NODE_COUNT = 3;
    private static final long START_TIMEOUT_SECONDS = 120;
    private static final String DEFINITIONS = """
            {"policies": [{"vhost": "/", "name": "all", "pattern": "^training",
              "definition": {"ha-mode": "all", "ha-sync-mode": "automatic"}},
              {"vhost": "/", "name": "limit", "pattern": "^training[0-9]",
              "definition": {"inherit": true, "max-length": 1000}}]}""";

    private Training() {}

    /** Runs the training workload. The only argument is an empty working directory, which the caller deletes. */
    @SuppressWarnings("IllegalCatch") // must always halt, or the nodes' threads would keep the process alive
    public static void main(String[] args) {
        int status = 0;
        try {
            NodeLog.configure("info", "");
            train(Path.of(args[0]), Boolean.getBoolean(PROFILES_PROPERTY));
        } catch (Exception e) {
            LOG.error("the training run failed", e);
            status = 1;
        }
        Runtime.getRuntime().halt(status);
    }

    /** Warms up the JIT before clients connect. Failures are only logged, unless fatal, such as a failed fsync. */
    @SuppressWarnings("IllegalCatch") // a failed warm-up must not prevent startup
    static void warmUp(int messages) {
        LOG.info("warming up with {} messages", messages);
        try {
            Path dir = Files.createTempDirectory("leveret-warm-up");
            try (CloseStack cleanup = new CloseStack()) {
                cleanup.add(() -> FileTree.delete(dir));
                cleanup.add(NodeLog.suppressNonErrors());
                List<NodeConfig> nodes = configure(dir, 2, cleanup);
                start(nodes, cleanup);
                TrainingClients clients = newClients(nodes);
                clients.runBatched(messages);
                reconnectConcurrently(clients, messages / MESSAGES_PER_RECONNECT);
            }
        } catch (Exception e) {
            LOG.warn("JIT warm-up failed, so the first messages will be slower: {}", e.toString());
        }
    }

    /** Concurrent clients also exercise the batching of metadata changes, and share their fsyncs. */
    private static void reconnectConcurrently(TrainingClients clients, int count) throws Exception {
        try (WorkerPool pool = new WorkerPool("training", RECONNECTING_THREADS, 1)) {
            List<FutureTask<Boolean>> tasks = Stream.generate(() -> new FutureTask<>(() -> {
                        clients.runReconnects(1 + count / RECONNECTING_THREADS);
                        return true;
                    }))
                    .limit(RECONNECTING_THREADS)
                    .toList();
            tasks.forEach(pool::execute);
            for (FutureTask<Boolean> task : tasks) {
                task.get();
            }
        }
    }

    /** Runs the workload. The nodes are left running, because the process exits next. */
    private static void train(Path dir, boolean collectsProfiles) throws Exception {
        CloseStack resources = new CloseStack();
        List<NodeConfig> nodes = configure(dir, NODE_COUNT, resources);
        List<NodeServer> servers = start(nodes, resources);
        TrainingClients clients = newClients(nodes);
        clients.runBatched(collectsProfiles ? PROFILED_MESSAGES : 1);
        clients.runSynchronous(collectsProfiles ? PROFILED_ROUNDS : NODE_COUNT);
        NodeConfig first = nodes.get(0);
        String password = first.bootstrap().password();
        if (TRAINS_MQTT) {
            new TrainingDevices(TrainingPorts.HOST, mqttPorts(nodes), password)
                    .run(collectsProfiles ? PROFILED_DEVICE_ROUNDS : DEVICE_ROUNDS);
        }
        reconnectConcurrently(clients, collectsProfiles ? PROFILED_RECONNECTS : 0);
        String controlAddress =
                TrainingPorts.HOST + ":" + first.members().get(0).controlPort();
        clients.runMonitored(new TrainingMonitor(controlAddress, first.secret(), password));
        clients.runFailover(servers.get(0)::abandon);
    }

    private static List<Integer> mqttPorts(List<NodeConfig> nodes) {
        return nodes.stream()
                .flatMap(config -> ClientListener.allOf(config).stream())
                .filter(listener -> listener.protocol().equals("mqtt"))
                .map(listener -> listener.address().getPort())
                .toList();
    }

    private static List<NodeServer> start(List<NodeConfig> nodes, CloseStack resources) throws Exception {
        WorkerPool pool = resources.add(new WorkerPool("training", nodes.size(), 1));
        List<NodeServer> servers = new ArrayList<>();
        List<CompletableFuture<?>> boots = new ArrayList<>();
        for (NodeConfig config : nodes) {
            NodeServer node = new NodeServer(config);
            resources.add(node::abandon);
            servers.add(node);
            boots.add(CompletableFuture.runAsync(node::boot, pool));
        }
        CompletableFuture.allOf(boots.toArray(CompletableFuture[]::new)).get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return servers;
    }

    private static TrainingClients newClients(List<NodeConfig> nodes) {
        return new TrainingClients(
                TrainingPorts.HOST,
                nodes.stream().map(config -> config.amqp().port()).toList(),
                nodes.get(0).bootstrap().password());
    }

    private static List<NodeConfig> configure(Path dir, int count, CloseStack resources) throws Exception {
        Iterator<Integer> ports = reservePorts(resources).iterator();
        List<MemberAddress> members = Stream.of("a@localhost", "b@localhost", "c@localhost")
                .limit(count)
                .map(name -> new MemberAddress(
                        new NodeName(name), TrainingPorts.HOST, ports.next(), ports.next(), ports.next(), ports.next()))
                .toList();
        byte[] random = new byte[Long.BYTES * 2];
        new SecureRandomness().fill(random);
        Map<String, String> settings = new HashMap<>(Map.of(
                "LEVERET_INITIAL_MEMBERS",
                members.stream().map(MemberAddress::toString).collect(Collectors.joining(",")),
                "LEVERET_SECRET",
                HexFormat.of().formatHex(random),
                "LEVERET_DEFAULT_PASS",
                HexFormat.of().formatHex(random),
                "LEVERET_BIND",
                TrainingPorts.HOST,
                "LEVERET_MQTT",
                String.valueOf(TRAINS_MQTT),
                "LEVERET_DISK_FREE_LIMIT",
                "1MB",
                "LEVERET_LOAD_DEFINITIONS",
                Files.writeString(dir.resolve("definitions.json"), DEFINITIONS).toString()));
        List<NodeConfig> nodes = new ArrayList<>();
        for (MemberAddress address : members) {
            settings.put("LEVERET_NODE_NAME", address.name().value());
            settings.put("LEVERET_DATA", dir.resolve(address.name().value()).toString());
            settings.put("LEVERET_AMQP_PORT", ports.next().toString());
            settings.put("LEVERET_MQTT_PORT", ports.next().toString());
            settings.put("LEVERET_METRICS_PORT", nodes.isEmpty() ? ports.next().toString() : "none");
            nodes.add(NodeConfig.fromEnvironment(
                    RabbitMqSettings.read(settings, RabbitMqSettings.hostName()).environment()));
        }
        return nodes;
    }

    private static List<Integer> reservePorts(CloseStack resources) throws IOException {
        byte[] random = new byte[Integer.BYTES];
        new SecureRandomness().fill(random);
        return TrainingPorts.reserve(ByteBuffer.wrap(random).getInt(), resources);
    }
}
