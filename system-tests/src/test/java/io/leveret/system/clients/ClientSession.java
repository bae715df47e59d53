package io.leveret.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/**
 * Runs one client, and kills and restarts its node meanwhile. The client gets a name, the port of a node that does not
 * lead the mirrored queue {@code ha.NAME}, and the port of another node. It prints lines, which this class reads:
 *
 * <ul>
 *   <li>After {@code half} the test kills the first node. After {@code half QUEUE N OTHER} it first waits until the
 *       queue has N messages, and until the mirrors have all changes of the queue OTHER.
 *   <li>After {@code back}, when the client has reached the other node, the test restarts the killed one.
 * </ul>
 */
final class ClientSession {
    private static final int MAX_SECONDS = 300;

    /** A client in this process. */
    interface Job {
        void run(ClientSession session) throws Exception;
    }

    private final Cluster cluster;
    private final String name;
    private int near;
    private final int far;
    private final List<String> lines = new ArrayList<>();
    /** The port of a balancer, or 0 without one. */
    private int through;

    private ClientSession(Cluster cluster, String name, int leader) {
        this.cluster = cluster;
        this.name = name;
        this.near = leader % 3 + 1;
        this.far = near % 3 + 1;
    }

    /** Prepares a queue that this node leads. */
    static ClientSession over(Cluster cluster, String name, int leader) throws Exception {
        cluster.startTheDead();
        ClientSession session = new ClientSession(cluster, name, leader);
        try (var connection = cluster.connect(leader)) {
            connection.createChannel().queueDeclare(session.shared(), true, false, false, null);
        }
        cluster.awaitInSync(session.shared(), 2);
        Leaders.ensureOn(cluster, session.shared(), leader);
        return session;
    }

    String name() {
        return name;
    }

    /** The name of the queue whose leader is on another node. */
    String shared() {
        return "ha." + name;
    }

    /** The name of the queue that the client declares. Its leader is on the client's node. */
    String own() {
        return "ha." + name + ".own";
    }

    int nearPort() {
        return through == 0 ? cluster.amqpPort(near) : through;
    }

    int farPort() {
        return through == 0 ? cluster.amqpPort(far) : through;
    }

    /** Uses a balancer's port. The test finds the client's node by the name of the connection. */
    ClientSession through(int port) {
        through = port;
        return this;
    }

    ClientSession runs(Job job) throws Exception {
        job.run(this);
        return this;
    }

    /** Runs a client program until it ends. The name and the ports are added to its arguments. */
    ClientSession runs(String... command) throws Exception {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of(name, String.valueOf(nearPort()), String.valueOf(farPort())));
        File errors = cluster.directory().resolve(name + ".err").toFile();
        Process process = new ProcessBuilder(words).redirectError(errors).start();
        CompletableFuture.delayedExecutor(MAX_SECONDS, TimeUnit.SECONDS).execute(() -> end(process));
        try (var out = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                says(line);
            }
        } finally {
            end(process);
        }
        assertThat(process.waitFor())
                .as(
                        "exit code of %s, which said %s, and to standard error: %s",
                        words, lines, Cluster.lastLines(errors.toPath()))
                .isZero();
        return this;
    }

    /** Kills a process and its children, such as a worker, because these would keep its output open. */
    private static void end(Process process) {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** Handles a line from the client. The nodes are killed and restarted before this method returns. */
    void says(String line) throws Exception {
        System.out.println(name + ": " + line);
        lines.add(line);
        String[] words = line.split(" ");
        if (words[0].equals("half")) {
            if (words.length == 4) {
                awaitMessages(words[1], Integer.parseInt(words[2]));
                follow(words[3]);
            }
            if (through != 0) {
                // A node that is too busy to report in time is left out of the answer.
                near = Awaitility.await("the node of " + name)
                        .until(this::nodeOfTheConnection, OptionalInt::isPresent)
                        .getAsInt();
            }
            cluster.kill(near);
        } else if (words[0].equals("back")) {
            assertThat(cluster.isRunning(near))
                    .as("%s lost rabbit%d, which was not killed", name, near)
                    .isFalse();
            cluster.launch(near);
        }
    }

    /** Publishes a message {@code 0}. Its confirm shows that the mirrors have all earlier changes of the queue, too. */
    private void follow(String queue) throws Exception {
        try (var connection = cluster.connect(near)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, "0".getBytes());
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private OptionalInt nodeOfTheConnection() throws Exception {
        for (JsonNode each : cluster.get("/api/connections")) {
            if (each.path("client_properties")
                    .path("connection_name")
                    .asString()
                    .equals(name)) {
                return OptionalInt.of(Cluster.number(each.path("node").asString()));
            }
        }
        return OptionalInt.empty();
    }

    private void awaitMessages(String queue, int count) {
        Awaitility.await(count + " messages in " + queue)
                .until(() -> cluster.get("/api/queues/%2F/" + queue)
                                .path("messages_ready")
                                .asInt()
                        == count);
    }

    /** Checks that the client printed these lines, among others. */
    ClientSession wasAnswered(String... answers) {
        for (String answer : answers) {
            assertThat(lines).as(name).anyMatch(line -> line.startsWith(answer));
        }
        return this;
    }

    /**
     * Checks that the client lost its node, reached another, and received from each queue all confirmed messages, at
     * least so many.
     */
    void missedNothing(int confirmed, String... queues) {
        assertThat(lines).as(name).contains("content");
        assertThat(lines).as(name).anyMatch(line -> line.startsWith("lost"));
        assertThat(lines).as(name).contains("back");
        String count = find("confirmed");
        assertThat(Integer.parseInt(count.split(" ")[1])).as(name).isGreaterThanOrEqualTo(confirmed);
        for (String queue : queues) {
            assertThat(find("received " + queue + " ")).endsWith(" missing 0");
        }
    }

    private String find(String start) {
        return lines.stream()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " did not say " + start + ", but " + lines));
    }
}
