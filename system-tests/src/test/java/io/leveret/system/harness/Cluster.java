package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import io.leveret.system.harness.BrokerCluster.Answer;
import io.leveret.testing.ErrorLines;
import io.leveret.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A cluster of node processes and one admin process, which the scripts in {@code bin} start on free ports. The logs
 * stay under {@code target/clusters}. Timeouts are long, because the tests must pass on a slow machine.
 */
public final class Cluster extends BrokerCluster {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String JAVA_OPTIONS = "-Xmx256m -XX:TieredStopAtLevel=1";
    private static final Duration USABLE_WITHIN = Duration.ofSeconds(300);
    public static final String SECRET = "a secret of the system tests";
    /** A setting for another secret than {@link #SECRET}. */
    public static final String OWN_SECRET = "LEVERET_SECRET";

    /** A setting for the AMQP port of the first node, for clients that use no other. All other ports are free ones. */
    public static final String FIRST_AMQP_PORT = "LEVERET_AMQP_PORT";

    /** A setting for the name of the first node, for tools that know no other. */
    public static final String FIRST_NAME = "LEVERET_NODE_NAME";

    /** A setting for a directory with RabbitMQ's files. The admin reads them, too. */
    public static final String CONFIG_DIR = "LEVERET_CONFIG_DIR";

    private static @Nullable Cluster shared;
    private static @Nullable Thread sharing;

    private final Path secret;
    private final List<Ports> nodes = new ArrayList<>();
    private final Map<Integer, List<Integer>> stompPorts = new ConcurrentHashMap<>();
    private final Map<Integer, List<Integer>> mqttPorts = new ConcurrentHashMap<>();
    private final int adminPort;
    private final Map<String, String> settings;
    private final @Nullable Lab lab;
    private Path programs = HOME;
    /** The first nodes, which start together. */
    private int founders;

    private boolean hasAdmin = true;
    private boolean hasWitness;
    private boolean isTuned = true;

    private List<String> zones = List.of();

    private record Ports(int amqp, int link, int hazelcast, int raft, int control, int tls, int metrics) {}

    /** The exit code and the output of a command. */
    public record Output(int code, String out, String err) {}

    private Cluster(String name, int count, Map<String, String> settings, @Nullable Lab lab) throws IOException {
        super(name);
        this.settings = settings;
        this.lab = lab;
        this.secret = Files.writeString(directory().resolve("secret"), secret());
        List<Integer> ports = FreePorts.choose(count * 7 + 1);
        for (int i = 0; i < count; i++) {
            int at = i * 7;
            String wanted = i == 0 ? settings.get(FIRST_AMQP_PORT) : null;
            int amqp = wanted == null ? ports.get(at) : Integer.parseInt(wanted);
            nodes.add(new Ports(
                    amqp,
                    ports.get(at + 1),
                    ports.get(at + 2),
                    ports.get(at + 3),
                    ports.get(at + 4),
                    ports.get(at + 5),
                    ports.get(at + 6)));
        }
        this.adminPort = ports.get(count * 7);
        this.founders = count;
    }

    /**
     * Returns a cluster of three nodes with default settings, all of them running, and only an empty vhost "/".
     * The classes {@link OnSharedCluster} use it in turn, because the start of a cluster takes long.
     */
    public static synchronized Cluster shared() throws Exception {
        if (sharing == null) {
            sharing = Thread.currentThread();
        }
        assertThat(Thread.currentThread()).as("the class is @OnSharedCluster").isSameAs(sharing);
        if (shared == null) {
            shared = start("shared", 3);
        } else {
            ErrorLines.watch(shared);
            shared.startTheDead();
            shared.deleteOtherVhosts();
            shared.clearVhost();
        }
        return shared;
    }

    /** Ends the shared cluster, so that the next test gets a new one. */
    public static synchronized void endShared() throws InterruptedException {
        if (shared != null) {
            shared.close();
            shared = null;
        }
    }

    /** Starts this number of nodes and the admin, and waits until all are ready. */
    public static Cluster start(String name, int count) throws IOException, InterruptedException {
        return start(name, count, Map.of());
    }

    /** The same, with further settings for every node. */
    public static Cluster start(String name, int count, Map<String, String> settings)
            throws IOException, InterruptedException {
        return start(name, count, settings, null);
    }

    /** The same, with each node on a machine of its own in the lab, or all on this machine without one. */
    public static Cluster start(String name, int count, Map<String, String> settings, @Nullable Lab lab)
            throws IOException, InterruptedException {
        return started(new Cluster(name, count, settings, lab));
    }

    /** As {@link #start}, for a test that needs no HTTP API. The admin takes as long to start as two nodes. */
    public static Cluster startWithoutAdmin(String name, int count, Map<String, String> settings)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(name, count, settings, null);
        cluster.hasAdmin = false;
        return started(cluster);
    }

    /** As {@link #start}, but with the product's JVM options and event loops, and with disks that do not shorten the journal. */
    public static Cluster startUntuned(String name, int count, Map<String, String> settings, Lab lab)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(name, count, settings, lab);
        cluster.isTuned = false;
        return started(cluster);
    }

    /** As {@link #start}, with two brokers, and a witness as node 3. */
    public static Cluster startWithWitness(String name, Map<String, String> settings)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(name, 3, settings, null);
        cluster.hasWitness = true;
        return started(cluster);
    }

    /** As {@link #start}, with a node for each entry of the list. */
    public static Cluster startInZones(String name, List<String> zones) throws IOException, InterruptedException {
        Cluster cluster = new Cluster(name, zones.size(), Map.of(), null);
        cluster.useZones(zones);
        return started(cluster);
    }

    /** Nodes that start from now on are in these zones, by their number. */
    public void useZones(List<String> ofNodes) {
        zones = ofNodes;
    }

    /** As {@link #start}, with ports for further nodes. These join when they are launched. */
    public static Cluster startWithSpares(String name, int count, int spares, Map<String, String> settings)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(name, count + spares, settings, null);
        cluster.founders = count;
        return started(cluster);
    }

    /** Nodes in the lab that the caller launches. There is no admin, and the data is in plain directories. */
    public static Cluster unstarted(String name, int count, Map<String, String> settings, Lab lab)
            throws IOException, InterruptedException {
        return new Cluster(name, count, settings, lab);
    }

    /** Starts nodes and admin of another checkout, whose programs are packaged. */
    public static Cluster startFrom(Path checkout, String name, int count) throws IOException, InterruptedException {
        return startFrom(checkout, name, count, Map.of(), null);
    }

    /** The same, with further settings for every node, and in the lab if there is one. */
    public static Cluster startFrom(
            Path checkout, String name, int count, Map<String, String> settings, @Nullable Lab lab)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster(name, count, settings, lab);
        cluster.useProgramsOf(checkout);
        return started(cluster);
    }

    /** Nodes, admin and commands that start from now on are those of this checkout. */
    public void useProgramsOf(Path checkout) {
        programs = checkout;
    }

    private static Cluster started(Cluster cluster) throws IOException, InterruptedException {
        int count = cluster.founders;
        Lab lab = cluster.lab;
        boolean isUsable = false;
        try {
            if (cluster.hasAdmin) {
                cluster.launchAdmin(IntStream.rangeClosed(1, cluster.nodes.size()));
            }
            for (int i = 1; i <= count; i++) {
                if (lab != null) {
                    lab.mountDisk(
                            Files.createDirectories(cluster.data(i)),
                            cluster.isTuned ? Lab.SMALL_DISK_MEGABYTES : Lab.LARGE_DISK_MEGABYTES);
                }
                cluster.launch(i);
            }
            for (int i = 1; i <= count; i++) {
                cluster.awaitUsable(i);
            }
            if (cluster.hasAdmin) {
                cluster.awaitReady("admin", LOOPBACK, cluster.adminPort);
            }
            isUsable = true;
            return cluster;
        } finally {
            if (!isUsable) {
                // The caller gets no object that could stop these processes.
                cluster.destroy();
            }
        }
    }

    public String secret() {
        return settings.getOrDefault(OWN_SECRET, SECRET);
    }

    public static String name(int node) {
        return "rabbit" + node + "@localhost";
    }

    @Override
    public String nodeName(int node) {
        return node == 1 ? settings.getOrDefault(FIRST_NAME, name(node)) : name(node);
    }

    @Override
    public String host(int node) {
        return lab == null ? LOOPBACK : lab.address(node);
    }

    @Override
    public int amqpPort(int node) {
        return nodes.get(node - 1).amqp();
    }

    /** The port for AMQP with TLS. It is open when the settings have a certificate. */
    public int tlsPort(int node) {
        return nodes.get(node - 1).tls();
    }

    /** Open when the settings enable STOMP. */
    public int stompPort(int node) {
        return stompPorts.computeIfAbsent(node, key -> FreePorts.choose(2)).get(0);
    }

    public int webStompPort(int node) {
        return stompPorts.computeIfAbsent(node, key -> FreePorts.choose(2)).get(1);
    }

    /** Open when the settings enable MQTT. */
    public int mqttPort(int node) {
        return mqttPorts.computeIfAbsent(node, key -> FreePorts.choose(3)).get(0);
    }

    public int mqttTlsPort(int node) {
        return mqttPorts.computeIfAbsent(node, key -> FreePorts.choose(3)).get(2);
    }

    public int webMqttPort(int node) {
        return mqttPorts.computeIfAbsent(node, key -> FreePorts.choose(3)).get(1);
    }

    public int controlPort(int node) {
        return nodes.get(node - 1).control();
    }

    public String metricsUrl(int node) {
        return "http://" + host(node) + ":" + nodes.get(node - 1).metrics() + "/metrics";
    }

    public int adminPort() {
        return adminPort;
    }

    public String adminUrl() {
        return "http://" + LOOPBACK + ":" + adminPort;
    }

    /** Connects through this port, which may belong to a balancer. */
    public static Connection connectTo(int port) throws Exception {
        return connectTo(LOOPBACK, port);
    }

    @Override
    public void launch(int node) throws IOException {
        launch(node, Map.of("LEVERET_INITIAL_MEMBERS", members(node)));
    }

    /** Starts a node whose settings name no other one. With an empty data directory it founds a cluster. */
    public void launchAlone(int node) throws IOException {
        launch(node, Map.of("LEVERET_INITIAL_MEMBERS", member(node)));
    }

    /** Starts a node whose settings list these nodes, which must include it. */
    public void launchListing(int node, List<Integer> listed) throws IOException {
        launch(
                node,
                Map.of(
                        "LEVERET_INITIAL_MEMBERS",
                        String.join(",", listed.stream().map(this::member).toList())));
    }

    /** Starts a node that joins the other one if its data directory is empty. */
    public void launchJoining(int node, int other) throws IOException {
        String control = host(other) + ":" + controlPort(other);
        launch(node, Map.of("LEVERET_INITIAL_MEMBERS", member(node), "LEVERET_JOIN", control));
    }

    /** As {@link #launchJoining}, but the node keeps its list of all members. */
    public void launchReplacement(int node, int other) throws IOException {
        String control = host(other) + ":" + controlPort(other);
        launch(node, Map.of("LEVERET_INITIAL_MEMBERS", members(node), "LEVERET_JOIN", control));
    }

    private void launch(int node, Map<String, String> discovery) throws IOException {
        // A second process on the same data would stop, and would replace the first one in the list of processes.
        assertThat(isRunning(node)).as("rabbit%d runs already", node).isFalse();
        Ports own = nodes.get(node - 1);
        Map<String, String> environment = new HashMap<>(settings);
        if (isTuned) {
            // C2 takes half of the time of a start, which does not pay off in a node that lives for minutes. Of two
            // equal options the later one counts, so a test can change each.
            environment.merge("LEVERET_JAVA_OPTS", JAVA_OPTIONS, (given, usual) -> usual + " " + given);
            // As on a larger machine, where messages pass from loop to loop.
            environment.putIfAbsent("LEVERET_EVENT_LOOPS", "2");
        }
        environment.put(FIRST_NAME, nodeName(node));
        environment.put("LEVERET_DATA", data(node).toString());
        environment.putAll(discovery);
        if (hasWitness && node == 3) {
            environment.put("LEVERET_ROLE", "witness");
        }
        if (!zones.isEmpty()) {
            environment.put("LEVERET_ZONE", zones.get(node - 1));
        }
        environment.put(FIRST_AMQP_PORT, String.valueOf(own.amqp()));
        environment.put("LEVERET_METRICS_PORT", String.valueOf(own.metrics()));
        if (settings.containsKey("LEVERET_TLS_CERTIFICATE")) {
            environment.put("LEVERET_TLS_PORT", String.valueOf(own.tls()));
        }
        if (settings.containsKey("LEVERET_STOMP")) {
            environment.put("LEVERET_STOMP_PORT", String.valueOf(stompPort(node)));
            environment.put("LEVERET_WEB_STOMP_PORT", String.valueOf(webStompPort(node)));
        }
        if (settings.containsKey("LEVERET_MQTT") || settings.containsKey("LEVERET_WEB_MQTT")) {
            environment.put("LEVERET_MQTT_PORT", String.valueOf(mqttPort(node)));
            environment.put("LEVERET_WEB_MQTT_PORT", String.valueOf(webMqttPort(node)));
            environment.computeIfPresent("LEVERET_MQTT_TLS_PORT", (name, any) -> String.valueOf(mqttTlsPort(node)));
        }
        if (!environment.containsKey("LEVERET_JAR")) {
            environment.put("LEVERET_JAR", Programs.node(programs));
        }
        if (lab != null) {
            environment.put("LEVERET_CLUSTER_INTERFACE", host(node));
            environment.put("LEVERET_GUEST_REMOTE", "true");
        }
        run("rabbit" + node, lab == null ? List.of() : lab.on(node), "bin/run-node", environment);
    }

    /** Replaces the admin by one that asks only these nodes. */
    public void restartAdmin(int... asked) throws IOException, InterruptedException {
        process("admin").destroy();
        assertThat(process("admin").waitFor(60, TimeUnit.SECONDS)).isTrue();
        launchAdmin(IntStream.of(asked));
        awaitReady("admin", LOOPBACK, adminPort);
    }

    /** Starts a second admin, which asks only this node, and waits until it is ready. The caller ends the process. */
    public Process startOtherAdmin(int port, int asked) throws IOException {
        launchAdmin("other-admin", port, IntStream.of(asked));
        awaitReady("other-admin", LOOPBACK, port);
        return process("other-admin");
    }

    private void launchAdmin(IntStream asked) throws IOException {
        launchAdmin("admin", adminPort, asked);
    }

    private void launchAdmin(String name, int port, IntStream asked) throws IOException {
        Map<String, String> environment = new HashMap<>(settings);
        environment.keySet().removeIf(each -> !each.matches("LEVERET_(ADMIN_OAUTH|OAUTH2)_.*"));
        environment.put("LEVERET_ADMIN_PORT", String.valueOf(port));
        if (settings.containsKey(CONFIG_DIR)) {
            environment.put(CONFIG_DIR, settings.get(CONFIG_DIR));
        }
        environment.put("LEVERET_DATA", directory().resolve(name).toString());
        environment.put(
                "LEVERET_NODES",
                String.join(
                        ",",
                        asked.mapToObj(node -> host(node) + ":" + controlPort(node))
                                .toList()));
        environment.put("LEVERET_JAR", Programs.admin(programs));
        run(name, List.of(), "bin/run-admin", environment);
    }

    private void run(String name, List<String> prefix, String script, Map<String, String> environment)
            throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.add(programs.resolve(script).toString());
        environment.remove(OWN_SECRET);
        environment.put("LEVERET_SECRET_FILE", secret.toString());
        run(name, command, environment);
        if (!programs.equals(HOME)) {
            // Releases up to 1.0.0 log routine failures of Ratis and Hazelcast as errors, and close H2 too early.
            ErrorLines.expect(
                    " ERROR " + process(name).pid()
                            + " .*(ServerNotReadyException|Already running a method|c.h.i.c.i.operations|InboundResponseHandler|Database is already closed)");
        }
    }

    /** Starts an admin with the settings of each node, as on a host of its own. Returns their URLs when they are ready. */
    public List<String> startAnAdminForEachNode() throws IOException {
        List<Integer> ports = FreePorts.choose(nodes.size());
        for (int node = 1; node <= nodes.size(); node++) {
            Map<String, String> environment = new HashMap<>();
            environment.put(FIRST_NAME, nodeName(node));
            environment.put("LEVERET_INITIAL_MEMBERS", members(node));
            environment.put("LEVERET_ADMIN_PORT", String.valueOf(ports.get(node - 1)));
            environment.put("LEVERET_DATA", directory().resolve("admin" + node).toString());
            environment.put("LEVERET_JAR", Programs.admin(programs));
            run("admin" + node, List.of(), "bin/run-admin", environment);
        }
        IntStream.rangeClosed(1, nodes.size())
                .forEach(node -> awaitReady("admin" + node, LOOPBACK, ports.get(node - 1)));
        return ports.stream().map(port -> "http://" + LOOPBACK + ":" + port).toList();
    }

    private String members(int node) {
        List<String> all = new ArrayList<>();
        for (int i = 1; i <= Math.max(founders, node); i++) {
            all.add(member(i));
        }
        return String.join(",", all);
    }

    private String member(int node) {
        Ports own = nodes.get(node - 1);
        return nodeName(node) + "=" + host(node) + ":" + own.link() + ":" + own.hazelcast() + ":" + own.raft() + ":"
                + own.control();
    }

    /** Runs a node process that must stop without being asked, and returns its output. */
    public Output runNode(Map<String, String> wrong) throws Exception {
        List<Integer> ports = FreePorts.choose(5);
        Map<String, String> environment = new HashMap<>();
        environment.put("LEVERET_NODE_NAME", name(1));
        environment.put(
                "LEVERET_DATA", Files.createTempDirectory(directory(), "extra").toString());
        environment.put(
                "LEVERET_INITIAL_MEMBERS",
                name(1) + "=" + LOOPBACK + ":" + ports.get(0) + ":" + ports.get(1) + ":" + ports.get(2) + ":"
                        + ports.get(3));
        environment.put("LEVERET_AMQP_PORT", String.valueOf(ports.get(4)));
        environment.put("LEVERET_METRICS_PORT", "none");
        environment.put("LEVERET_JAR", Programs.node(HOME));
        environment.putAll(wrong);
        run("extra", List.of(), "bin/run-node", environment);
        Process process = process("extra");
        assertThat(process.waitFor(180, TimeUnit.SECONDS))
                .as("the process ends")
                .isTrue();
        return new Output(process.exitValue(), Files.readString(directory().resolve("extra.log")), "");
    }

    /** The status of an unsigned GET. */
    public int raw(int port, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + LOOPBACK + ":" + port + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    public void restart(int node) throws IOException {
        launch(node);
        awaitUsable(node);
    }

    /** Starts the nodes that an earlier test left stopped, and waits for those that it left starting. */
    public void startTheDead() throws IOException {
        for (int node = 1; node <= nodes.size(); node++) {
            if (!isRunning(node)) {
                launch(node);
            }
        }
        IntStream.rangeClosed(1, nodes.size()).forEach(this::awaitUsable);
    }

    @Override
    public boolean isUsable(int node) throws InterruptedException {
        return isRunning(node) && isReady(host(node), controlPort(node));
    }

    /** Waits until the node accepts AMQP connections. */
    public void awaitUsable(int node) {
        awaitReady("rabbit" + node, host(node), controlPort(node));
    }

    private void awaitReady(String name, String host, int port) {
        try {
            Awaitility.await()
                    .atMost(USABLE_WITHIN)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> !process(name).isAlive() || isReady(host, port));
        } catch (ConditionTimeoutException e) {
            // Otherwise each later test of this cluster would wait as long.
            Processes.kill(process(name));
        }
        assertThat(process(name).isAlive())
                .withFailMessage(() -> name + " did not become usable, see " + directory() + ". Its log ends with:\n"
                        + lastLines(directory().resolve(name + ".log")))
                .isTrue();
    }

    private boolean isReady(String host, int port) throws InterruptedException {
        try {
            URI uri = URI.create("http://" + host + ":" + port + "/actuator/health/readiness");
            HttpRequest request =
                    HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(5)).build();
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public Answer api(String method, String path, String body) throws IOException, InterruptedException {
        return request(adminUrl() + path, method, body, Duration.ofSeconds(60));
    }

    /** Waits until the queue has this number of mirrors and all of them are in sync. */
    public void awaitInSync(String queue, int mirrors) {
        Awaitility.await(queue + " has " + mirrors + " mirrors in sync, see " + directory())
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    JsonNode seen = get("/api/queues/%2F/" + queue);
                    assertThat(seen.path("slave_nodes").size()).isEqualTo(mirrors);
                    assertThat(seen.path("synchronised_slave_nodes").size()).isEqualTo(mirrors);
                });
    }

    /** The variables with which a script finds {@code rabbitmqctl} and its siblings, and these find the node. */
    public Map<String, String> commandEnvironment(int node) {
        return Map.of(
                "PATH",
                programs.resolve("bin") + ":" + System.getenv("PATH"),
                "LEVERET_NODE_NAME",
                nodeName(node),
                "LEVERET_SECRET_FILE",
                secret.toString(),
                "LEVERET_CONTROL",
                host(node) + ":" + controlPort(node));
    }

    /** Runs leveretctl against a node, asserts that it succeeds, and returns its output. */
    public String ctlOrFail(int node, String... words) throws Exception {
        Output output = ctl(node, words);
        assertThat(output.code()).as("%s", output).isZero();
        return output.out();
    }

    /** Runs leveretctl against a node. */
    public Output ctl(int node, String... words) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(programs.resolve("bin/leveretctl").toString(), "-n", nodeName(node)));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("LEVERET_SECRET_FILE", secret.toString());
        builder.environment().put("LEVERET_CONTROL", host(node) + ":" + controlPort(node));
        // For commands that name another node.
        builder.environment().put("LEVERET_INITIAL_MEMBERS", members(nodes.size()));
        File out = Files.createTempFile(directory(), "ctl", ".out").toFile();
        File err = Files.createTempFile(directory(), "ctl", ".err").toFile();
        Process process = builder.redirectOutput(out).redirectError(err).start();
        // Longer than a reset waits, which then says what was in its way.
        assertThat(process.waitFor(150, TimeUnit.SECONDS))
                .as("%s ends", command)
                .isTrue();
        return new Output(process.exitValue(), Files.readString(out.toPath()), Files.readString(err.toPath()));
    }
}
