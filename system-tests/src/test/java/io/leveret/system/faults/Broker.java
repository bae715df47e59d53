package io.leveret.system.faults;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.RabbitMqCluster;
import io.leveret.system.harness.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The brokers that the fault tests can run.
 *
 * <p>Another one needs a constant here and a {@link BrokerCluster}.
 */
enum Broker {
    LEVERET(""),
    LEVERET_1_1("1.1.0"),
    RABBITMQ_3("3.13.7"),
    RABBITMQ_4("4.2.5");

    /** Empty for this checkout. */
    private final String version;

    Broker(String version) {
        this.version = version;
    }

    /** The name for people. */
    String title() {
        return ((isLeveret() ? "Leveret " : "RabbitMQ ") + version).strip();
    }

    /** RabbitMQ's violations are reported, but do not fail a test. */
    boolean isLeveret() {
        return this == LEVERET || this == LEVERET_1_1;
    }

    boolean canMirror() {
        return this != RABBITMQ_4;
    }

    /** Starts a cluster of {@link Scene#NODES} nodes in the lab, and waits until all are usable. */
    BrokerCluster start(Lab lab) throws IOException, InterruptedException {
        if (!isLeveret()) {
            return RabbitMqCluster.start(lab, Scene.NODES, version);
        }
        return startLeveret(
                lab, this == LEVERET ? BrokerCluster.HOME : Release.of(version).build(), Map.of());
    }

    static Cluster startLeveret(Lab lab, Path checkout, Map<String, String> settings)
            throws IOException, InterruptedException {
        Map<String, String> all = new HashMap<>(settings);
        all.put("LEVERET_DISK_FREE_LIMIT", "20MB");
        return Cluster.startFrom(checkout, "faults", Scene.NODES, all, lab);
    }
}
