package io.leveret.system.capacity;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttProperty;
import io.leveret.testing.StompClient;
import java.io.IOException;
import java.util.Random;

/** The MQTT and STOMP clients of {@link ChurnIT}. Each call uses one new queue, and may leave it with unacknowledged messages. */
final class ProtocolChurn {
    /** Fewer than any policy's length limit. */
    static final int MESSAGES = 20;
    /** Retained values stay until they are replaced, so their topics must repeat. */
    private static final int RETAINED_TOPICS = 20;

    /** Short, because each queue that the test must delete adds an entry to the timeline, which looks like a leak. */
    static final int EXPIRY_SECONDS = 3;

    private ProtocolChurn() {}

    /** @throws IOException if a node or queue is unavailable */
    static void useMqtt(int port, String id, Random random) throws IOException {
        boolean isClean = random.nextBoolean();
        try (MqttClient client = new MqttClient(port, random.nextBoolean() ? V5 : V3_1_1)) {
            client.withLogin("guest", "guest")
                    .withWill("status/" + random.nextInt(RETAINED_TOPICS), "offline", 1 | RETAIN)
                    .connect(id, isClean, MqttProperty.SESSION_EXPIRY.of(isClean ? 0 : EXPIRY_SECONDS));
            String group = isClean && random.nextBoolean() ? "$share/churn/" : "";
            checkCode(client.publish(id + "/state", "retained", 1 | RETAIN, MqttProperty.MESSAGE_EXPIRY.of(60)));
            checkCode(client.subscribe(group + id + "/#", 1));
            checkCode(client.publish(id + "/state", "", 1 | RETAIN));
            for (int i = 2; i < MESSAGES; i++) {
                checkCode(client.publish(id + "/" + i, "x".repeat(random.nextInt(2_000)), isClean ? 1 + i % 2 : 1));
            }
            for (int i = random.nextInt(MESSAGES); i > 0; i--) {
                client.receive();
            }
            if (random.nextBoolean()) {
                client.disconnect();
            }
        }
    }

    private static void checkCode(int code) throws IOException {
        if (code >= 0x80) {
            throw new IOException("refused with " + code);
        }
    }

    /** @throws IOException if a node or queue is unavailable */
    static void useStomp(int port, String queue, Random random) throws IOException {
        String destination = "destination:/queue/" + queue;
        String expiry = "x-expires:" + EXPIRY_SECONDS * 1_000;
        try (StompClient client = new StompClient(port)) {
            client.send("CONNECT", "", "accept-version:1.2", "login:guest", "passcode:guest");
            expect(client, "CONNECTED");
            for (int i = 0; i < MESSAGES; i++) {
                client.send(
                        "SEND",
                        "x".repeat(random.nextInt(2_000)),
                        destination,
                        expiry,
                        "persistent:true",
                        "receipt:" + i);
                expect(client, "RECEIPT");
            }
            client.send("SUBSCRIBE", "", destination, expiry, "id:1", "ack:client-individual");
            for (int i = random.nextInt(MESSAGES); i > 0; i--) {
                client.send("ACK", "", "id:" + expect(client, "MESSAGE").header("ack"));
            }
            if (random.nextBoolean()) {
                client.send("DISCONNECT", "");
            }
        }
    }

    private static StompClient.Frame expect(StompClient client, String command) throws IOException {
        StompClient.Frame frame = client.next();
        if (!frame.command().equals(command)) {
            throw new IOException("expected " + command + ", but got " + frame);
        }
        return frame;
    }
}
