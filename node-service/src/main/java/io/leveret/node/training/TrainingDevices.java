package io.leveret.node.training;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** The MQTT workload of the training, given the MQTT port of each node. */
public record TrainingDevices(String host, List<Integer> ports, String password) {
    private static final int QOS_LEVELS = 3;

    /**
     * Runs rounds in which a device subscribes, receives a retained and a live message, and is taken over through
     * another node. Six rounds cover each QoS level with a clean and a persistent session.
     */
    public void run(int rounds) throws IOException {
        for (int round = 0; round < rounds; round++) {
            int qos = round % QOS_LEVELS;
            boolean isPersistent = round % 2 == 0;
            String clientId = "device" + round;
            String topic = "site/" + round + "/state";
            try (TrainingDevice publisher = new TrainingDevice();
                    TrainingDevice subscriber = new TrainingDevice();
                    TrainingDevice successor = new TrainingDevice()) {
                publisher.connect(address(round), "sensor" + round, password, isPersistent);
                publisher.publish(topic, Math.max(1, qos), true);
                subscriber.connect(address(round + 1), clientId, password, isPersistent);
                subscriber.subscribe("site/" + round + "/+", qos);
                subscriber.awaitDelivery();
                publisher.publish(topic, qos, false);
                subscriber.awaitDelivery();
                successor.connect(address(round + 2), clientId, password, isPersistent);
                successor.subscribe(topic, qos);
                successor.disconnect();
            }
        }
    }

    private InetSocketAddress address(int node) {
        return new InetSocketAddress(host, ports.get(node % ports.size()));
    }
}
