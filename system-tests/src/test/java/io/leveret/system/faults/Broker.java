package io.leveret.system.faults;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.RabbitMqCluster;
import java.io.IOException;
import java.util.Map;

/** The brokers that a {@link Fault} can strike. */
enum Broker {
    LEVERET("Leveret") {
        @Override
        BrokerCluster start(Lab lab) throws IOException, InterruptedException {
            return Cluster.start("faults", Scene.NODES, Map.of("LEVERET_DISK_FREE_LIMIT", "20MB"), lab);
        }
    },
    RABBITMQ("RabbitMQ") {
        @Override
        BrokerCluster start(Lab lab) throws IOException, InterruptedException {
            return RabbitMqCluster.start(lab, Scene.NODES);
        }
    };

    private final String title;

    Broker(String title) {
        this.title = title;
    }

    /** The name for people. */
    String title() {
        return title;
    }

    /** Starts a cluster of {@link Scene#NODES} nodes in the lab, and waits until all are usable. */
    abstract BrokerCluster start(Lab lab) throws IOException, InterruptedException;
}
