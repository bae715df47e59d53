package io.leveret.system.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Cluster.Output;
import io.leveret.system.harness.RabbitMqCluster;
import io.leveret.testing.SourceHash;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The command lines of {@code commands.txt} give the same results with RabbitMQ 3.13.7, or the manual says why not.
 *
 * <p>Each of RabbitMQ's commands needs a line. A call of its tools takes about a second of CPU, so the gate runs only
 * the topic that the source hash picks.
 */
@Tag("rabbitmq")
class CommandLineIT {
    private static final String NODE = "rabbit1@127.0.0.1";
    private static final int MAX_LISTINGS = 5;
    private static final List<String> TOOLS =
            List.of("rabbitmqctl", "rabbitmq-diagnostics", "rabbitmq-plugins", "rabbitmq-queues", "rabbitmq-upgrade");

    /** A broker, and a shell in which its commands are found. */
    private record Side(BrokerCluster cluster, Map<String, String> environment) {
        Process start(String line) throws IOException {
            Path directory = Files.createDirectories(cluster.directory().resolve("shell"));
            ProcessBuilder shell = new ProcessBuilder("bash", "-o", "pipefail", "-c", line)
                    .directory(directory.toFile())
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(file("out").toFile())
                    .redirectError(file("err").toFile());
            shell.environment().putAll(environment);
            shell.environment().put("LC_ALL", "C.UTF-8");
            shell.environment().put("AMQP_PORT", String.valueOf(cluster.amqpPort(1)));
            shell.environment().put("PID", String.valueOf(cluster.pid(1)));
            return shell.start();
        }

        Output await(Process shell) throws IOException, InterruptedException {
            assertThat(shell.waitFor(5, TimeUnit.MINUTES)).isTrue();
            return new Output(shell.exitValue(), Files.readString(file("out")), Files.readString(file("err")));
        }

        private Path file(String stream) {
            return cluster.directory().resolve("command." + stream);
        }
    }

    @Test
    void aSeededTopicHasOnlyKnownDifferences() throws Exception {
        List<String> topics = List.copyOf(CommandCase.byTopic().keySet());
        String seeded = topics.get(Math.floorMod(SourceHash.value(), topics.size()));
        compare(List.of(System.getProperty("commands.topics", seeded).split(",")));
    }

    @Test
    void allTopicsHaveOnlyKnownDifferences() throws Exception {
        compare(List.copyOf(CommandCase.byTopic().keySet()));
    }

    private static void compare(List<String> topics) throws Exception {
        List<String> unknown = new ArrayList<>();
        try (RabbitMqCluster theirs = RabbitMqCluster.startHere(1, "");
                Cluster ours = Cluster.startWithoutAdmin("commands", 1, Map.of(Cluster.FIRST_NAME, NODE))) {
            Side rabbit = new Side(theirs, theirs.commandEnvironment());
            Side leveret = new Side(ours, ours.commandEnvironment(1));
            assertThat(rabbit.await(rabbit.start("rabbitmqctl version")).out())
                    .as("the RabbitMQ of system-tests/src/test/install-rabbitmq")
                    .isEqualTo("3.13.7\n");
            if (topics.contains("options")) {
                expectACaseForEachCommand(rabbit);
            }
            for (String topic : topics) {
                List<Connection> clients = new ArrayList<>(clients(theirs));
                clients.addAll(clients(ours));
                for (CommandCase each : CommandCase.byTopic().get(topic)) {
                    compare(each, rabbit, leveret, unknown);
                }
                clients.forEach(Connection::abort);
                System.out.printf("%s: %d unknown differences so far%n", topic, unknown.size());
            }
        }
        assertThat(unknown).as("-Dcommands.topics=%s", String.join(",", topics)).isEmpty();
    }

    private static void compare(CommandCase command, Side rabbit, Side leveret, List<String> unknown) throws Exception {
        for (int left = command.isListing() ? MAX_LISTINGS : 1; left > 0; left--) {
            Process theirs = rabbit.start(command.line());
            Output seen = leveret.await(leveret.start(command.line()));
            Output expected = rabbit.await(theirs);
            if (command.accepts(expected, seen)) {
                return;
            }
            if (left == 1) {
                unknown.add(command + "\nRabbitMQ: " + expected + "\nLeveret: " + seen + "\n");
                System.out.println("Different: " + unknown.get(unknown.size() - 1));
            }
        }
    }

    private static void expectACaseForEachCommand(Side rabbit) throws Exception {
        List<String> words = CommandCase.byTopic().values().stream()
                .flatMap(List::stream)
                .flatMap(each -> List.of(each.line().split(" ")).stream())
                .toList();
        for (String tool : TOOLS) {
            String help =
                    rabbit.await(rabbit.start(tool + " help --list-commands")).out();
            assertThat(help.lines()
                            .filter(line -> line.matches(" {3}\\w.*"))
                            .map(line -> line.strip().split(" ")[0]))
                    .as("the commands of %s without a case", tool)
                    .isNotEmpty()
                    .filteredOn(name -> !words.contains(name))
                    .isEmpty();
        }
    }

    /** Sets up what each topic starts with. */
    private static List<Connection> clients(BrokerCluster cluster) throws Exception {
        Connection connection = cluster.connect(1);
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        channel.exchangeDeclare("sales", "topic", true);
        channel.queueDeclare("orders", true, false, false, Map.of("x-max-length", 100));
        channel.queueDeclare("ledger", true, false, false, Map.of("x-queue-type", "quorum"));
        channel.queueDeclare("idle", true, false, false, Map.of());
        channel.queueBind("orders", "sales", "eu.#");
        for (String queue : List.of("orders", "ledger")) {
            channel.queuePurge(queue);
            channel.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, "body".getBytes(UTF_8));
        }
        assertThat(channel.waitForConfirms(60_000)).isTrue();
        channel.basicQos(5);
        channel.basicConsume("idle", false, "worker", new DefaultConsumer(channel));
        return List.of(connection, cluster.connect(1));
    }
}
