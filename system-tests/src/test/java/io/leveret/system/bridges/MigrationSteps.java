package io.leveret.system.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.Certificates;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;

/** Runs {@code leveretctl migrate} for a RabbitMQ with {@link Certificates#settings}. */
record MigrationSteps(Cluster leveret, RabbitMqCluster rabbit, Certificates certificates) {
    static final Duration PATIENCE = Duration.ofMinutes(5);

    Cluster.Output attempt(String... words) throws Exception {
        return leveret.ctl(
                1,
                Stream.concat(Stream.of("--timeout", "300", "migrate"), Stream.of(words))
                        .toArray(String[]::new));
    }

    String run(String... words) throws Exception {
        Cluster.Output output = attempt(words);
        assertThat(output.code()).as("%s: %s", words[0], output.err()).isZero();
        return output.out();
    }

    String api() {
        return "https://guest:guest@localhost:" + rabbit.httpsPort(1) + certificates.query();
    }

    /** By HTTPS and AMQPS, with client certificates. */
    String start(int nodes) throws Exception {
        String brokers = IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> "amqps://guest:guest@localhost:" + rabbit.amqpsPort(node) + certificates.query())
                .collect(Collectors.joining(","));
        return run("start", "--from", api(), "--amqp", brokers);
    }

    static ConditionFactory soon() {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions();
    }

    /** Fails at once if the migration ends. */
    void awaitRefusal(String reason, String... words) {
        await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(1)).until(() -> {
            Cluster.Output output = attempt(words);
            assertThat(output.code()).as(output.out()).isNotZero();
            System.out.println(output.err());
            return output.err().contains(reason);
        });
    }

    void awaitFinish(String... words) {
        soon().untilAsserted(() -> assertThat(run(words)).contains("is empty"));
    }

    /** The count includes what a bridge holds, which a turn of the migration would requeue and so duplicate. */
    void awaitLeft(String queue, long count) {
        soon().untilAsserted(() ->
                assertThat(row(queue).path("left").asLong(-1)).as(queue).isEqualTo(count));
    }

    void awaitNoneLeft() {
        soon().untilAsserted(() -> assertThat(
                        leveret.get("/api/migration").path("queues").values())
                .allSatisfy(each ->
                        assertThat(each.path("left").asLong(-1)).as("%s", each).isZero()));
    }

    JsonNode row(String queue) throws Exception {
        return leveret.get("/api/migration").path("queues").values().stream()
                .filter(each -> each.path("name").asString().equals(queue))
                .findFirst()
                .orElseThrow();
    }
}
