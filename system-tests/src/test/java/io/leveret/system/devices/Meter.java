package io.leveret.system.devices;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.system.harness.Pause;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttOutbox;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * Publishes numbered readings with QoS 2 in a persistent session, and moves to the next node at random points of the
 * exchange. Owned by the thread that runs it, except for {@link #hasAckAfter}.
 */
final class Meter {
    private static final int WINDOW = 5;
    private static final int STEPS_PER_CONNECTION = 100;

    private final FleetContext context;
    private final ExactlyOnceHistory history;
    private final String id;
    private final Connector connector;
    private final Random random;
    private final MqttOutbox<Report> outbox;
    /** When each reading that has no PUBREC was last sent. */
    private final Map<Report, Long> sendTimes = new HashMap<>();

    private volatile long lastAckAt = System.nanoTime();
    private int readings;

    Meter(FleetContext context, ExactlyOnceHistory history, String topic, int index, long seed) {
        this.context = context;
        this.history = history;
        id = "meter" + index;
        connector = new Connector(context, id, index, true);
        random = new Random(seed);
        outbox = new MqttOutbox<>(report -> topic, report -> report.toString().getBytes(UTF_8));
    }

    void run(BooleanSupplier isStopped) throws IOException {
        MqttClient client = connector.connect(false);
        context.history.onSessionStored(id);
        while (!serve(client, isStopped)) {
            int node = connector.node();
            try (MqttClient previous = client) {
                if (random.nextBoolean()) {
                    previous.close(); // otherwise the next connection takes over
                }
                client = connector.connect(false);
            }
            long now = System.nanoTime();
            for (Report report : outbox.unacknowledged()) {
                history.onResent(report, node, sendTimes.put(report, now), now);
            }
        }
    }

    /** Returns true when all exchanges are complete, and the meter has stopped. */
    private boolean serve(MqttClient client, BooleanSupplier isStopped) {
        try {
            outbox.resume(client);
            for (int steps = random.nextInt(2 * STEPS_PER_CONNECTION); steps > 0; steps--) {
                if (outbox.size() == 0 && isStopped.getAsBoolean()) {
                    client.disconnect();
                    return true;
                } else if (outbox.size() == 0) {
                    Pause.millis(random.nextInt(200));
                    publish(client, 1 + random.nextInt(WINDOW));
                } else {
                    outbox.awaitAck(client, this::onAcknowledged);
                }
            }
            publish(client, isStopped.getAsBoolean() ? 0 : random.nextInt(WINDOW));
        } catch (IOException e) {
            connector.log("failed at reading " + readings + ": " + e.getMessage());
        }
        return false;
    }

    private void publish(MqttClient client, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Report report = new Report(id, Report.Kind.READING, ++readings);
            sendTimes.put(report, System.nanoTime());
            outbox.publish(client, report);
        }
    }

    private void onAcknowledged(Report report) {
        sendTimes.remove(report);
        history.onAcknowledged(report);
        lastAckAt = System.nanoTime();
    }

    boolean hasAckAfter(long nanos) {
        return lastAckAt > nanos;
    }
}
