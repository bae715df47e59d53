package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Schedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Containers with a memory limit take a backlog that is larger than it. Nothing is killed, and nothing is lost. */
@Tag("containers")
@Order(Schedule.LATE)
class MemoryLimitIT {
    private static final List<Integer> BODY_BYTES = List.of(1 << 10, 16 << 10, 256 << 10, 2 << 20);
    private static final int PUBLISHERS = 12;
    private static final int BYTES_EACH = 96 << 20;

    @AutoClose
    private static DockerEngine engine;

    @TempDir
    private Path directory;

    @BeforeAll
    static void build() throws Exception {
        engine = DockerEngine.withBuiltJars();
        engine.docker("build", "--tag", "leveret", Cluster.HOME.toString());
    }

    @Test
    void oneNodeWithItsAdminFitsInto512Megabytes() throws Exception {
        flood("deploy/compose/single.yml", "512m", List.of("leveret"));
    }

    @Test
    void mirroringNodesFitIntoAGigabyteEach() throws Exception {
        flood("docker-compose.yml", "1g", List.of("node1", "node2", "node3"));
    }

    private void flood(String file, String limit, List<String> services) throws Exception {
        try (ComposeProject project = ComposeProject.ours(engine, file)) {
            project.add(Files.writeString(
                    directory.resolve("limits.yml"),
                    services.stream()
                            .map(each -> "  %s: { mem_limit: %s, memswap_limit: %2$s }\n".formatted(each, limit))
                            .collect(Collectors.joining("", "services:\n", ""))));
            project.compose("up", "--detach");
            project.awaitNodes(services.size());
            project.mirrorEverywhere();
            long published = publishAll(project);
            project.api("GET", "/api/queues", "");
            consume(project, published);
            assertThat(project.compose("logs", "--no-color")).doesNotContain("the admin exited");
            for (String each : services) {
                String container = project.container(each);
                assertThat(engine.docker(
                                        "inspect",
                                        "--format",
                                        "{{.RestartCount}} {{.State.OOMKilled}} {{.HostConfig.Memory}}",
                                        container)
                                .strip())
                        .matches("0 false [1-9]\\d+");
                engine.tell(each
                        + engine.docker(
                                        "exec",
                                        container,
                                        "sh",
                                        "-c",
                                        "grep -hE 'VmHWM|RssAnon' $(pgrep java | sed 's,.*,/proc/&/status,')")
                                .replaceAll("\\s+", " "));
            }
        }
    }

    private static long publishAll(ComposeProject project) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(PUBLISHERS);
        try {
            long published = 0;
            for (Future<Integer> each : threads.invokeAll(IntStream.range(0, PUBLISHERS)
                    .<Callable<Integer>>mapToObj(number -> () -> publish(project, number))
                    .toList())) {
                published += each.get();
            }
            return published;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Publishes as fast as the node reads, and asks for the confirms only at the end. */
    private static int publish(ComposeProject project, int number) throws Exception {
        byte[] body = new byte[BODY_BYTES.get(number % BODY_BYTES.size())];
        int count = BYTES_EACH / body.length;
        try (Connection connection = project.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("ha." + number, true, false, false, Map.of());
            channel.confirmSelect();
            for (int i = 0; i < count; i++) {
                channel.basicPublish(
                        "",
                        "ha." + number,
                        number % 3 == 0 ? MessageProperties.MINIMAL_BASIC : MessageProperties.MINIMAL_PERSISTENT_BASIC,
                        body);
            }
            channel.waitForConfirmsOrDie(300_000);
        }
        return count;
    }

    private static void consume(ComposeProject project, long published) throws Exception {
        AtomicLong received = new AtomicLong();
        try (Connection connection = project.connect()) {
            for (int number = 0; number < PUBLISHERS; number++) {
                connection
                        .createChannel()
                        .basicConsume("ha." + number, true, (tag, delivery) -> received.incrementAndGet(), tag -> {});
            }
            engine.await(published + " messages arrive").until(() -> received.get() == published);
        }
    }
}
