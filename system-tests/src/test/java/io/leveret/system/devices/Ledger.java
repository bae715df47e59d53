package io.leveret.system.devices;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttInbox;
import io.leveret.testing.MqttPacket;
import java.io.IOException;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * Receives the readings of all {@link Meter}s with QoS 2 in a persistent session, and moves to the next node at random
 * points of the exchange. Owned by the thread that runs it.
 */
final class Ledger {
    private static final int PACKETS_PER_CONNECTION = 300;

    private final ExactlyOnceHistory history;
    private final String id;
    private final Connector connector;
    private final Random random;
    private final MqttInbox inbox = new MqttInbox();

    /** The session must exist, with its subscription. */
    Ledger(FleetContext context, ExactlyOnceHistory history, String id, int index, long seed) {
        this.history = history;
        this.id = id;
        connector = new Connector(context, id, index, true);
        connector.setReadTimeout(1_000);
        random = new Random(seed);
    }

    void run(BooleanSupplier isStopped) throws IOException {
        MqttClient client = connector.connect(false);
        while (!(receiveUntilIdle(client) && isStopped.getAsBoolean())) {
            try (MqttClient previous = client) {
                if (random.nextBoolean()) {
                    previous.close(); // otherwise the next connection takes over
                }
                client = connector.connect(false);
            }
        }
        client.close();
    }

    /** Returns true after a failure or a second of silence, and false if it is time to move. */
    private boolean receiveUntilIdle(MqttClient client) {
        try {
            for (int packets = random.nextInt(2 * PACKETS_PER_CONNECTION); packets > 0; packets--) {
                inbox.awaitPacket(client, this::onMessage);
            }
            return false;
        } catch (IOException e) {
            connector.log("failed: " + e.getMessage());
            return true;
        }
    }

    private void onMessage(MqttPacket message) {
        history.onDelivered(id, Report.parse(message.text()));
    }
}
