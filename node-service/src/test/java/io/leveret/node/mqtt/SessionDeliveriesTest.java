package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.MAXIMUM_PACKET_SIZE;
import static io.leveret.testing.MqttProperty.MESSAGE_EXPIRY;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static io.leveret.testing.MqttProperty.SUBSCRIPTION_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttInbox;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The unacknowledged deliveries of a persistent session. */
class SessionDeliveriesTest extends MqttFixture {
    private static final String QUEUE = "mqtt-subscription-cqos1";

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of();
    }

    private MqttClient resume(int level) throws IOException {
        return socket(level).connect("c", false, SESSION_EXPIRY.of(600));
    }

    private static void assertResent(MqttClient client, MqttPacket original) throws IOException {
        MqttPacket again = client.next();
        assertThat(again)
                .extracting(MqttPacket::type, MqttPacket::id, MqttPacket::flags, MqttPacket::text)
                .containsExactly(Type.PUBLISH, original.id(), original.flags() | 8, original.text());
    }

    private static void complete(MqttClient client, MqttPacket publish) throws IOException {
        client.sendAck(publish.qos() == 1 ? Type.PUBACK : Type.PUBREC, publish.id(), 0);
        if (publish.qos() == 2) {
            client.sendAck(Type.PUBCOMP, client.expect(Type.PUBREL).id(), 0);
        }
    }

    /** Checks that the session has nothing left, and has kept its QoS. */
    private void assertOnlyNewMessageArrives(MqttClient client, int level, int qos) throws IOException {
        client.disconnect();
        MqttClient next = resume(level);
        client("p").publish("t", "new", 2);
        assertThat(next.receive())
                .extracting(MqttPacket::text, MqttPacket::qos, MqttPacket::isDuplicate)
                .containsExactly("new", qos, false);
    }

    /** The steps are: PUBLISH received, PUBREC sent, PUBREL received, PUBCOMP sent. */
    @ParameterizedTest
    @CsvSource({
        "4,1,false",
        "4,2,false",
        "4,3,false",
        "4,4,false",
        "5,1,false",
        "5,2,false",
        "5,3,false",
        "5,4,false",
        "4,1,true",
        "4,3,true",
        "5,1,true",
        "5,2,true",
        "5,3,true",
        "5,4,true"
    })
    void qos2ContinuesAfterEachStep(int level, int steps, boolean isRetained) throws Exception {
        MqttClient first = resume(level);
        if (isRetained) {
            client("p").publish("t", "once", 2 | RETAIN);
        }
        assertThat(first.subscribe("t", 2)).isEqualTo(2);
        if (!isRetained) {
            client("p").publish("t", "once", 2);
        }
        MqttPacket publish = first.expect(Type.PUBLISH);
        assertThat(publish.qos()).isEqualTo(2);
        if (steps >= 2) {
            first.sendAck(Type.PUBREC, publish.id(), 0);
        }
        if (steps >= 3) {
            first.expect(Type.PUBREL);
        }
        if (steps == 4) {
            first.sendAck(Type.PUBCOMP, publish.id(), 0);
            first.ping();
        } else if (steps == 2) {
            first.sendDisconnect(0);
            if (first.next().type() == Type.PUBREL) {
                first.expect(Type.CLOSED);
            }
        }

        MqttClient second = resume(level);
        if (steps == 1) {
            assertResent(second, publish);
            complete(second, publish);
        } else if (steps < 4) {
            assertThat(second.next())
                    .extracting(MqttPacket::type, MqttPacket::id)
                    .containsExactly(Type.PUBREL, publish.id());
            second.sendAck(Type.PUBCOMP, publish.id(), 0);
        }
        assertOnlyNewMessageArrives(second, level, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {V3_1_1, V5})
    void resendsInOriginalOrderWithOriginalIds(int level) throws Exception {
        MqttClient publisher = client("p");
        publisher.publish("config", "retained", 1 | RETAIN);
        MqttClient first = resume(level);
        first.subscribe("t", 2);
        List<MqttPacket> sent = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            publisher.publish("t", "m" + i, 1 + i % 2);
            sent.add(first.expect(Type.PUBLISH));
            if (i == 2) {
                first.subscribe("config", 1);
                sent.add(first.expect(Type.PUBLISH));
            }
        }
        first.close();

        MqttClient second = resume(level);
        for (MqttPacket original : sent) {
            assertResent(second, original);
        }
        for (MqttPacket original : sent) {
            complete(second, original);
        }
        assertOnlyNewMessageArrives(second, level, 2);
    }

    @Test
    void resendsObeySmallerReceiveMaximumAndUnsentMessagesHaveNoDupFlag() throws Exception {
        MqttClient first = socket(V5).connect("c", false, SESSION_EXPIRY.of(600), RECEIVE_MAXIMUM.of(3));
        first.subscribe("t", 2);
        MqttClient publisher = client("p");
        for (int i = 0; i < 5; i++) {
            publisher.publish("t", "m" + i, 2 - i % 2);
        }
        List<MqttPacket> sent = List.of(first.next(), first.next(), first.next());
        first.disconnect();

        MqttClient second = socket(V5).connect("c", false, SESSION_EXPIRY.of(600), RECEIVE_MAXIMUM.of(1));
        for (MqttPacket original : sent) {
            assertResent(second, original);
            assertThat(second.ping()).isZero();
            complete(second, original);
        }
        assertThat(List.of(second.receive(), second.receive())).noneMatch(MqttPacket::isDuplicate);
    }

    @ParameterizedTest
    @CsvSource({"1,5,10", "2,5,10", "1,2,1100000"})
    void resendsRetainedMessages(int qos, int count, int bytes) throws Exception {
        MqttClient publisher = client("p");
        for (int i = 0; i < count; i++) {
            publisher.publish("config/" + i, String.valueOf(i).repeat(bytes), qos | RETAIN);
        }
        MqttClient first = resume(V5);
        first.subscribe("config/+", qos, SUBSCRIPTION_ID.of(7));
        List<MqttPacket> sent = new ArrayList<>();
        for (int i = 0; i < (bytes < 100 ? count : 1); i++) {
            sent.add(first.expect(Type.PUBLISH));
        }
        first.unsubscribe("config/+");
        first.close();

        MqttClient second = resume(V5);
        for (MqttPacket original : sent) {
            MqttPacket again = second.expect(Type.PUBLISH);
            assertThat(again.isDuplicate() && again.isRetained()).isTrue();
            assertThat(again.id()).isEqualTo(original.id());
            assertThat(again.payload()).isEqualTo(original.payload());
            assertThat(again.property(SUBSCRIPTION_ID)).isEqualTo("7");
        }
    }

    @Test
    void sentQos2MessageDoesNotExpire() throws Exception {
        MqttClient first = resume(V5);
        first.subscribe("t", 2);
        client("p").publish("t", "expiring", 2, MESSAGE_EXPIRY.of(2));
        MqttPacket publish = first.expect(Type.PUBLISH);
        first.disconnect();
        await().until(() -> amqp().messageCount(QUEUE) == 0);

        MqttClient second = resume(V5);
        assertResent(second, publish);
        complete(second, publish);
        assertOnlyNewMessageArrives(second, V5, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"purged", "delivery limit", "too large"})
    void freesIdOfMessageThatCannotBeResent(String cause) throws Exception {
        if (cause.equals("delivery limit")) {
            amqp().queueDeclare(QUEUE, true, false, false, Map.of("x-queue-type", "quorum", "x-delivery-limit", 0));
        }
        MqttClient first = resume(V5);
        first.subscribe("t", 2);
        client("p").publish("t", "x".repeat(1_000), 2);
        int id = first.expect(Type.PUBLISH).id();
        first.close();
        await().until(() -> amqp().consumerCount(QUEUE) == 0);
        if (cause.equals("purged")) {
            amqp().queuePurge(QUEUE);
        }

        int maxBytes = cause.equals("too large") ? 500 : 5_000;
        MqttClient second = socket(V5).connect("c", false, SESSION_EXPIRY.of(600), MAXIMUM_PACKET_SIZE.of(maxBytes));
        assertThat(second.next()).extracting(MqttPacket::type, MqttPacket::id).containsExactly(Type.PUBREL, id);
        second.sendAck(Type.PUBCOMP, id, 0);
        assertOnlyNewMessageArrives(second, V5, 2);
    }

    @Test
    void exchangeContinuesAfterConsumerTimeout() throws Exception {
        amqp().queueDeclare(QUEUE, true, false, false, Map.of("x-consumer-timeout", 1_000));
        MqttClient first = resume(V5);
        first.subscribe("t", 2);
        client("p").publish("t", "slow", 2);
        MqttPacket publish = first.expect(Type.PUBLISH);
        assertDisconnected(first, 0x83);

        MqttClient second = resume(V5);
        assertResent(second, publish);
        complete(second, publish);
        assertOnlyNewMessageArrives(second, V5, 2);
    }

    @Test
    void redeclaredQueueLosesNoMessageToOldRecord() throws Exception {
        MqttClient first = resume(V5);
        first.subscribe("t", 2);
        client("p").publish("t", "old", 2);
        first.sendAck(Type.PUBREC, first.expect(Type.PUBLISH).id(), 0);
        int id = first.expect(Type.PUBREL).id();
        first.disconnect();
        amqp().queueDelete(QUEUE);
        importSession("c", "t");
        client("p").publish("t", "other", 2);

        MqttClient second = resume(V5);
        assertThat(second.expect(Type.PUBREL).id()).isEqualTo(id);
        assertThat(second.receive().text()).isEqualTo("other");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void importedSessionLosesNoMessageToIdThatItsClientHolds(int expiry) throws Exception {
        MqttInbox inbox = new MqttInbox();
        List<String> received = new ArrayList<>();
        MqttClient elsewhere = persistent("elsewhere", 600);
        elsewhere.subscribe("t", 2);
        client("p").publish("t", "unreleased", 2);
        inbox.awaitPacket(elsewhere, packet -> received.add(packet.text()));

        amqp().queueDeclare(QUEUE, true, false, false, Map.of());
        amqp().queueBind(QUEUE, "amq.topic", "t", Map.of("x-mqtt-subscription-qos", 2));
        if (expiry > 0) {
            persistent("c", expiry).disconnect();
        }
        MqttClient client = persistent("c", expiry);
        client("p").publish("t", "first", 2);
        client("p").publish("t", "second", 2);
        while (!received.contains("second")) {
            inbox.awaitPacket(client, packet -> received.add(packet.text()));
        }
        assertThat(received).containsExactly("unreleased", "first", "second");
    }

    @Test
    void messagesThatNeedReservationsArriveOnceInOrder() throws Exception {
        List<MqttClient> subscribers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            subscribers.add(persistent("s" + i, 600));
            subscribers.get(i).subscribe("t", 2);
        }
        List<Integer> sizes = List.of(6 << 20, 10, 5_000, 6_000, 300_000, 20, 7 << 20, 7_000, 30);
        MqttClient publisher = client("p");
        for (int i = 0; i < sizes.size(); i++) {
            publisher.publish("t", "x".repeat(sizes.get(i)), i % 3 == 2 ? 1 : 2);
        }
        for (MqttClient subscriber : subscribers) {
            MqttInbox inbox = new MqttInbox();
            List<Integer> received = new ArrayList<>();
            while (received.size() < sizes.size()) {
                inbox.awaitPacket(subscriber, packet -> {
                    assertThat(packet.isDuplicate()).isFalse();
                    received.add(packet.payload().length);
                });
            }
            assertThat(received).isEqualTo(sizes);
        }
    }

    @Test
    void moreQos2MessagesThanIdsArriveOnceInOrder() throws Exception {
        MqttClient subscriber = resume(V3_1_1);
        subscriber.subscribe("t", 2);
        MqttClient publisher = client("p");
        int count = 2 * PacketIds.LAST_QOS_2;
        for (int i = 0; i < count; i++) {
            publisher.sendPublish(i + 1, "t", new byte[] {(byte) i}, 2);
        }
        for (int next = 0, completed = 0; completed < count; ) {
            MqttPacket packet = subscriber.next();
            if (packet.type() == Type.PUBLISH) {
                assertThat(packet.payload()).containsExactly((byte) next++);
            } else {
                completed++;
            }
            subscriber.sendAck(packet.type() == Type.PUBLISH ? Type.PUBREC : Type.PUBCOMP, packet.id(), 0);
        }
        assertOnlyNewMessageArrives(subscriber, V3_1_1, 2);
    }
}
