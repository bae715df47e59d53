package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports 170,000 bindings into three nodes, and prints the time. */
@Tag("tools")
class LargeImportIT {
    private static final int BINDINGS = 170_000;
    private static final int QUEUES = 100;
    private static final Duration IMPORT_TIMEOUT = Duration.ofMinutes(5);

    @Test
    void itShowsProgressAndAnswersWhenAllIsThere() throws Exception {
        String file =
                "{'queues':" + list(QUEUES, i -> "{'vhost':'/','name':'q" + i + "','durable':true}") + ",'bindings':"
                        + list(
                                BINDINGS,
                                i -> "{'vhost':'/','source':'amq.topic','destination':'q" + i % QUEUES
                                        + "','destination_type':'queue','routing_key':'customer." + i
                                        + ".order.#','arguments':{}}")
                        + "}";
        try (Cluster cluster = Cluster.start("import", 3, Map.of("LEVERET_JAVA_OPTS", "-Xmx640m"))) {
            cluster.policy("ha", "^q", "{\"ha-mode\":\"all\"}");
            FutureTask<Cluster.Answer> answer = new FutureTask<>(() ->
                    cluster.request(cluster.adminUrl() + "/api/definitions?report=true", "POST", file, IMPORT_TIMEOUT));
            long start = System.nanoTime();
            new Thread(answer, "import").start();
            // The node plans all changes before it applies the first, which takes about half of the import's time.
            Awaitility.await()
                    .atMost(IMPORT_TIMEOUT)
                    .pollInterval(Duration.ofMillis(300))
                    .until(() -> answer.isDone()
                            || cluster.get("/api/imports").at("/0/done").asInt(0) > 0);
            assertThat(answer).as("progress comes before the answer").isNotDone();
            assertThat(answer.get().body()).contains("\"created\":" + (BINDINGS + QUEUES));
            System.out.printf("%d bytes imported in %.1f s%n", file.length(), (System.nanoTime() - start) / 1e9);
            assertThat(cluster.get("/api/imports").size()).isZero();
            assertThat(cluster.get("/api/queues/%2F/q99/bindings").size()).isEqualTo(BINDINGS / QUEUES + 1);
        }
    }

    private static String list(int size, IntFunction<String> element) {
        return IntStream.range(0, size).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
    }
}
