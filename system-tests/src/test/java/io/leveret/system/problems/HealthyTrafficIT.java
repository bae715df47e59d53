package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import io.leveret.system.harness.Cluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Applications that work as intended cause no problem and no alert. {@code -Dhealthy.seconds=600} runs for longer. */
class HealthyTrafficIT {
    private static final Duration DURATION = Duration.ofSeconds(Long.getLong("healthy.seconds", 90));
    private static final String OF_MACHINE = "LeveretNodeUnreachable|LeveretDiskFilling";

    @Test
    void mixedTrafficShowsNoProblemAndFiresNoAlert() throws Exception {
        try (Cluster cluster = Cluster.start("healthy", 3, Map.of("LEVERET_MQTT", "true"))) {
            cluster.policy("ha-all", ".*", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
            await().until(() -> cluster.get("/api/feature-flags")
                    .valueStream()
                    .noneMatch(flag -> flag.path("state").asString().equals("disabled")));
            try (ProblemProbe probe = new ProblemProbe(cluster, 3)) {
                await().until(() ->
                        probe.query("leveret_problems_unknown_nodes == 0 unless on () ALERTS{alertname!~'%s'}"
                                                .formatted(OF_MACHINE))
                                        .size()
                                == 3);
                long start = System.nanoTime();
                try (HealthyTraffic traffic = new HealthyTraffic(cluster)) {
                    await().pollInSameThread()
                            .pollInterval(Duration.ofMillis(200))
                            .forever()
                            .until(() -> {
                                traffic.runRound();
                                assertCalm(probe.list());
                                return System.nanoTime() - start > DURATION.toNanos();
                            });
                    assertThat(traffic.received()).containsOnlyKeys(HealthyTraffic.FLOWS);
                }
                // These rules have no delays, so this also finds alerts that would only be pending. Two of them
                // depend on the machine: whether it serves a scrape within a second, and what else writes to its disk.
                long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
                assertThat(probe.query("max_over_time(ALERTS{alertname!~'%s'}[%ds])".formatted(OF_MACHINE, seconds)))
                        .isEmpty();
                assertThat(probe.query("max_over_time(leveret_problems{severity!='info'}[%ds]) > 0".formatted(seconds)))
                        .isEmpty();
            }
        }
    }

    private static void assertCalm(ProblemList list) {
        assertThat(list.unknownNodes()).isEmpty();
        // A new queue's mirrors take a moment to join.
        assertThat(list.problems()).allMatch(problem -> problem.hasKind(ProblemKind.MIRRORS_SYNCING));
    }
}
