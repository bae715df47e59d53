package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** One node of Leveret and one of RabbitMQ 3.13.7, started from the same files, at which a user tries the same things. */
public final class AccessComparison implements AutoCloseable {
    private final Cluster leveret;
    private final RabbitMqCluster rabbit;

    /**
     * Probes that RabbitMQ allows and Leveret refuses on purpose.
     *
     * @param probes a regular expression for their whole names
     * @param documented words from the page of differences
     */
    public record Stricter(String probes, String documented) {}

    private AccessComparison(Cluster leveret, RabbitMqCluster rabbit) {
        this.leveret = leveret;
        this.rabbit = rabbit;
    }

    /** @param hasAdmin whether Leveret serves the HTTP API, which doubles the time of its start */
    public static AccessComparison start(String name, BrokerFiles files, boolean hasAdmin) throws Exception {
        Cluster leveret = files.startLeveret(name, hasAdmin);
        AccessComparison both = null;
        try {
            both = new AccessComparison(leveret, RabbitMqCluster.startFrom(files.write()));
            return both;
        } finally {
            if (both == null) {
                leveret.close();
            }
        }
    }

    public Cluster leveret() {
        return leveret;
    }

    public RabbitMqCluster rabbit() {
        return rabbit;
    }

    /**
     * Fails if Leveret allows a probe that RabbitMQ refuses, or refuses others than the differences name.
     *
     * @param probes whose objects exist: see {@link BrokerFiles#withObjectsOf}
     * @return the names of those that Leveret allows. Assert them, because two brokers that refuse everything also agree.
     */
    public List<String> compare(String user, String password, List<Probe> probes, Stricter... differences)
            throws Exception {
        List<String> expected = allowed(rabbit, user, password, probes);
        String page = Files.readString(BrokerCluster.HOME.resolve("docs/reference/differences.md"))
                .replaceAll("\\s+", " ");
        for (Stricter each : differences) {
            assertThat(page.contains(each.documented()))
                    .as("the page of differences says '%s'", each.documented())
                    .isTrue();
            assertThat(expected.removeIf(name -> name.matches(each.probes())))
                    .as("RabbitMQ allows '%s' to %s", each.probes(), user)
                    .isTrue();
        }
        List<String> found = allowed(leveret, user, password, probes);
        assertThat(found)
                .as("what %s may do, see %s and %s", user, leveret.directory(), rabbit.directory())
                .containsExactlyElementsOf(expected);
        return found;
    }

    /** The names of the probes that one broker allows, in their order. */
    public static List<String> allowed(BrokerCluster broker, String user, String password, List<Probe> probes)
            throws Exception {
        List<String> allowed = new ArrayList<>();
        try (Visitor visitor = new Visitor(broker, user, password)) {
            for (Probe each : probes) {
                if (each.attempt().isAllowed(visitor)) {
                    allowed.add(each.name());
                }
            }
        }
        return allowed;
    }

    @Override
    public void close() {
        try {
            leveret.close();
            rabbit.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
