package io.leveret.system.faults;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.Programs;
import io.leveret.system.harness.Release;
import io.leveret.system.harness.Requirement;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A lab with a cluster, which consecutive rounds of a fault test reuse. Not thread-safe. */
final class Testbed {
    private final boolean isSlow;
    private @Nullable Broker running;
    private @Nullable Lab lab;
    private @Nullable BrokerCluster cluster;

    Testbed() {
        this(Boolean.getBoolean("lab.slow"));
    }

    /** @param isSlow whether to apply {@link Lab#slowDown} */
    Testbed(boolean isSlow) {
        this.isSlow = isSlow;
    }

    static void checkRequirements() throws Exception {
        Lab.checkRequirements();
        Requirement.met(
                "loop devices and mkfs.ext4 are needed for disks",
                "/bin/sh",
                "-c",
                "PATH=$PATH:/sbin:/usr/sbin; losetup --find && mkfs.ext4 -V");
    }

    /** Starts a cluster of this broker, unless one is running. */
    void ensureRunning(Broker broker) throws IOException, InterruptedException {
        if (cluster == null || broker != running) {
            reset(broker);
            cluster = broker.start(lab());
        }
    }

    /** Starts a cluster of this checkout with further settings, unless one is running. */
    Cluster ensureRunningWith(Map<String, String> settings) throws IOException, InterruptedException {
        if (cluster == null) {
            reset(Broker.LEVERET);
            cluster = Broker.startLeveret(lab(), BrokerCluster.HOME, settings);
        }
        return (Cluster) cluster;
    }

    /** Starts a cluster of the last release, whose nodes run this checkout after their next start. */
    void startBeforeUpgrade() throws IOException, InterruptedException {
        reset(Broker.LEVERET);
        // Preparing the build on first use would keep a node down for so long that its clients' queues expire.
        Programs.node(BrokerCluster.HOME);
        Cluster released = Broker.startLeveret(lab(), Release.last().build(), Map.of());
        released.useProgramsOf(BrokerCluster.HOME);
        cluster = released;
    }

    private void reset(Broker broker) throws IOException, InterruptedException {
        stop();
        running = broker;
        lab = Lab.of(Scene.NODES);
        if (isSlow) {
            lab.slowDown();
        }
    }

    Lab lab() {
        return Objects.requireNonNull(lab);
    }

    BrokerCluster cluster() {
        return Objects.requireNonNull(cluster);
    }

    /** Idempotent. */
    void stop() throws IOException, InterruptedException {
        BrokerCluster stopped = cluster;
        cluster = null;
        if (stopped != null) {
            stopped.close();
        }
        Lab left = lab;
        lab = null;
        if (left != null) {
            left.close();
        }
    }
}
