package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One node of Leveret and one of RabbitMQ 3.13.7, started from the same files, at which a user tries the same things. */
public final class AccessComparison implements AutoCloseable {
    private final Cluster leveret;
    private final RabbitMqCluster rabbit;

    /** An intended difference. It must occur, and the page of differences must list it. */
    public sealed interface Difference {
        /** A regular expression for the whole names of the probes that differ. */
        String probes();

        /** Words from one table row of the page. */
        String documented();
    }

    /** Probes that only RabbitMQ allows. */
    public record Stricter(String probes, String documented) implements Difference {}

    /** Probes that only Leveret allows. */
    public record Laxer(String probes, String documented) implements Difference {}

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
     * Fails unless the brokers allow the same probes, apart from exactly these differences.
     *
     * @param probes whose objects exist: see {@link BrokerFiles#withObjectsOf}
     * @return the names of those that Leveret allows. Assert them, because two brokers that refuse everything also agree.
     */
    public List<String> compare(String user, String password, List<Probe> probes, Difference... differences)
            throws Exception {
        List<String> atRabbit = allowed(rabbit, user, password, probes);
        List<String> atLeveret = allowed(leveret, user, password, probes);
        String subject = "user '%s' (see %s and %s)".formatted(user, leveret.directory(), rabbit.directory());
        assertSameAccess(subject, atRabbit, atLeveret, differences);
        return atLeveret;
    }

    /** Compares the names of the probes that each broker allows. */
    static void assertSameAccess(
            String subject, List<String> atRabbit, List<String> atLeveret, Difference... differences)
            throws IOException {
        List<String> onlyRabbit = new ArrayList<>(atRabbit);
        onlyRabbit.removeAll(atLeveret);
        List<String> onlyLeveret = new ArrayList<>(atLeveret);
        onlyLeveret.removeAll(atRabbit);

        List<String> errors = new ArrayList<>();
        for (Difference each : differences) {
            if (documentedRows("").stream().noneMatch(row -> row.contains(each.documented()))) {
                errors.add("the page of differences lacks " + each);
            }
            if (!(each instanceof Stricter ? onlyRabbit : onlyLeveret).removeIf(name -> name.matches(each.probes()))) {
                errors.add(each + " does not occur");
            }
        }
        onlyRabbit.forEach(name -> errors.add("only RabbitMQ allows " + name));
        onlyLeveret.forEach(name -> errors.add("only Leveret allows " + name));
        assertThat(errors)
                .as("%s: RabbitMQ allows %s, and Leveret %s", subject, atRabbit, atLeveret)
                .isEmpty();
    }

    /** The table rows of the page of differences, from the sections whose headings start with this text. */
    static List<String> documentedRows(String heading) throws IOException {
        String page = Files.readString(BrokerCluster.HOME.resolve("docs/reference/differences.md"));
        return Stream.of(page.split("\n## "))
                .filter(section -> section.startsWith(heading))
                .flatMap(String::lines)
                .filter(line -> line.startsWith("| "))
                .toList();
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
