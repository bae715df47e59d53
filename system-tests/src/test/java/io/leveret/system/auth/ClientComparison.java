package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.leveret.system.auth.AccessComparison.Difference;
import io.leveret.system.auth.AccessComparison.Stricter;
import io.leveret.system.auth.RunningClient.Activity;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.function.Executable;

/** Runs each client at both brokers, and compares what it can still do after a change. Owned by the test's thread. */
final class ClientComparison implements AutoCloseable {
    private static final String SECTION = "Open connections";

    private final AccessComparison brokers;
    private final List<RunningClient> clients = new ArrayList<>();
    private final Set<String> observedDifferences = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    ClientComparison(AccessComparison brokers) {
        this.brokers = brokers;
    }

    /** The same client at both brokers. */
    final class Pair {
        private final String description;
        private final RunningClient atRabbit;
        private final RunningClient atLeveret;

        private Pair(RabbitMqCluster rabbit, Cluster leveret, String user, String secret) throws Exception {
            description = "user '%s' (see %s and %s)".formatted(user, leveret.directory(), rabbit.directory());
            atRabbit = new RunningClient(rabbit, user, secret);
            atLeveret = new RunningClient(leveret, user, secret);
            clients.addAll(List.of(atRabbit, atLeveret));
        }

        void renew(String token) throws Exception {
            atRabbit.renew(token);
            atLeveret.renew(token);
        }

        /** Returns a check that Leveret allows exactly these activities, and RabbitMQ too, apart from the differences. */
        Callable<Void> keeps(List<Activity> activities, Difference... differences) {
            return () -> {
                for (Difference each : differences) {
                    if (each instanceof Stricter) {
                        awaitRefusals(each);
                    }
                }
                List<String> allowed = atLeveret.allowed();
                AccessComparison.assertSameAccess(description, atRabbit.allowed(), allowed, differences);
                assertThat(allowed).as(description).map(Activity::valueOf).isEqualTo(activities);
                List.of(differences).forEach(each -> observedDifferences.add(each.documented()));
                return null;
            };
        }

        /** Leveret revokes access on a timer. Everything else is tried only once, so that no brief refusal goes unnoticed. */
        private void awaitRefusals(Difference difference) {
            for (Activity each : Activity.values()) {
                if (each.name().matches(difference.probes())) {
                    await(difference + " occurs for " + description).until(() -> !atLeveret.isAllowed(each));
                }
            }
        }
    }

    Pair start(String user, String secret) throws Exception {
        return startAt(brokers.leveret(), user, secret);
    }

    /** @param leveret a second node, with other settings */
    Pair startAt(Cluster leveret, String user, String secret) throws Exception {
        return new Pair(brokers.rabbit(), leveret, user, secret);
    }

    /** Runs the checks concurrently, and reports all that fail. */
    void check(String phase, List<Callable<Void>> checks) throws InterruptedException {
        assertAll(phase, threads.invokeAll(checks).stream().<Executable>map(result -> result::get));
    }

    /** Fails if the page lists a difference for this backend's open connections that no check has observed. */
    void assertAllDocumentedDifferencesOccurred(String backend) throws IOException {
        assertThat(AccessComparison.documentedRows(SECTION))
                .filteredOn(row -> row.substring(0, row.indexOf(" | ")).contains(backend))
                .as("the rows for %s in '%s', of which these occurred: %s", backend, SECTION, observedDifferences)
                .isNotEmpty()
                .allMatch(row -> observedDifferences.stream().anyMatch(row::contains));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        clients.forEach(RunningClient::close);
    }
}
