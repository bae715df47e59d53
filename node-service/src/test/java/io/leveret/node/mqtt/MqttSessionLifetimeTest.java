package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.V3_1;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static io.leveret.testing.MqttProperty.WILL_DELAY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a session is present, when it ends, and what happens to its will. */
class MqttSessionLifetimeTest extends MqttFixture {
    @Override
    Map<String, String> settings(Path directory) {
        return Map.of();
    }

    private boolean isPresent(MqttClient socket, long expirySeconds) throws IOException {
        MqttPacket connAck = socket.tryConnect("c", false, SESSION_EXPIRY.of(expirySeconds));
        assertThat(connAck.code()).isZero();
        return connAck.isSessionPresent();
    }

    private void awaitStoredKeys(int count) {
        await().until(() -> get("queues/@/amq.mqtt.sessions").path("messages").asInt(-1) == count);
    }

    /** Leaves a packet id in the session. */
    private static void publishWithoutRelease(MqttClient client, String text) throws IOException {
        client.sendPublish(1, "t", text.getBytes(UTF_8), 2);
        client.expect(Type.PUBREC);
    }

    @ParameterizedTest
    @ValueSource(ints = {V3_1_1, V5})
    void sessionWithoutSubscriptionsIsPresentUntilACleanStart(int level) throws Exception {
        MqttClient first = socket(level);
        assertThat(isPresent(first, 600)).isFalse();
        first.close();
        assertThat(isPresent(socket(level), 600)).isTrue();
        assertThat(queues()).isEmpty();

        socket(level).connect("c", true).disconnect();
        assertThat(isPresent(socket(level), 600)).isFalse();
    }

    @Test
    void recordEntriesAndQueuesExpireTogether() throws Exception {
        MqttClient client = persistent("c", 1);
        client.subscribe("other", 1);
        publishWithoutRelease(client, "");
        awaitStoredKeys(2);
        client.close();

        awaitStoredKeys(0);
        assertThat(queues()).isEmpty();
        assertThat(isPresent(socket(V5), 600)).isFalse();
    }

    @Test
    void sessionDoesNotExpireWhileItsClientIsConnected() throws Exception {
        persistent("c", 2).disconnect();
        MqttClient connected = persistent("c", 600);
        persistent("clock", 2).disconnect();
        awaitStoredKeys(2);
        awaitStoredKeys(1);

        connected.close();
        assertThat(isPresent(socket(V5), 600)).isTrue();
    }

    @Test
    void disconnectWithExpiryOfZeroEndsTheSession() throws Exception {
        persistent("c", 600).sendDisconnect(0, SESSION_EXPIRY.of(0));
        awaitStoredKeys(0);
        assertThat(isPresent(socket(V5), 600)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"publisher", "subscriber", "imported"})
    void takeoverEndsSessionThatWasResumedWithExpiryOfZero(String kind) throws Exception {
        switch (kind) {
            case "publisher" -> persistent("c", 600);
            case "subscriber" -> persistent("c", 600).subscribe("t", 1);
            default -> importSession("c", "t");
        }
        assertThat(isPresent(socket(V5), 0)).isTrue();

        assertThat(isPresent(socket(V5), 600)).isFalse();
        assertThat(queues()).isEmpty();
    }

    @Test
    void sessionThatHasLostAQueueIsNotPresentButKeepsItsOtherMessages() throws Exception {
        MqttClient first = persistent("c", 600);
        first.subscribe("lost", 0);
        first.subscribe("kept", 1);
        first.disconnect();
        client("p").publish("kept", "confirmed", 1);
        amqp().queueDelete("mqtt-subscription-cqos0");

        MqttClient second = socket(V5);
        assertThat(isPresent(second, 600)).isFalse();
        assertThat(second.receive().text()).isEqualTo("confirmed");
        second.disconnect();
        MqttClient third = socket(V5);
        assertThat(isPresent(third, 600)).isTrue();

        amqp().queueDelete("mqtt-subscription-cqos1");
        assertDisconnected(third, 0x80);
        assertThat(isPresent(socket(V5), 600)).isFalse();
    }

    @Test
    void anotherUserNeitherSeesNorPlantsTheStateOfASessionWithoutQueues() throws Exception {
        request("PUT", "users/other", "{'password':'secret','tags':''}");
        request("PUT", "permissions/@/other", "{'configure':'','write':'amq.topic','read':''}");
        MqttClient observer = subscriber("t", 1);
        persistent("c", 600).disconnect();

        MqttClient other = socket(V5).withLogin(vhost + ":other", "secret");
        assertThat(isPresent(other, 600)).isFalse();
        publishWithoutRelease(other, "planted");
        MqttClient owner = socket(V5);
        assertThat(isPresent(owner, 600)).isFalse();
        publishWithoutRelease(owner, "same packet id");

        assertThat(receive(observer, 2)).containsExactly("planted", "same packet id");
    }

    @ParameterizedTest
    @ValueSource(ints = {V3_1, V3_1_1, V5})
    void refusesAClientIdThatCouldNameAnEntry(int level) throws Exception {
        MqttClient client = socket(level);
        client.sendConnect("c\0i0", true);
        MqttPacket response = client.next();
        assertThat(response.type() == Type.CLOSED || response.code() != 0).isTrue();
    }

    @Test
    void qos2WillOfAPersistentSessionArrivesOnceAndLeavesTheSession() throws Exception {
        MqttClient observer = subscriber("w", 2);
        socket(V5)
                .withWill("w", "offline", 2)
                .connect("c", false, SESSION_EXPIRY.of(600))
                .close();
        assertThat(observer.receive())
                .extracting(MqttPacket::text, MqttPacket::qos)
                .containsExactly("offline", 2);

        MqttClient returned = socket(V5);
        assertThat(isPresent(returned, 600)).isTrue();
        returned.publish("w", "online", 1);
        assertThat(observer.receive().text()).isEqualTo("online");
    }

    /** An attempt that is accepted before the node sees its end has a will of its own. */
    @Test
    void everyClientThatBeginsToReconnectAndDropsAgainHasAWill() throws Exception {
        int count = 40;
        MqttClient observer = subscriber("w", 1);
        for (int i = 0; i < count; i++) {
            String id = "c" + i;
            withDelayedWill(id).connect(id, false, SESSION_EXPIRY.of(600)).close();
            MqttClient attempt = withDelayedWill(id);
            attempt.sendConnect(id, false, SESSION_EXPIRY.of(600));
            attempt.close();
        }
        assertThat(receive(observer, count)).doesNotHaveDuplicates();
    }

    private MqttClient withDelayedWill(String text) throws IOException {
        return socket(V5).withWill("w", text, 1, WILL_DELAY.of(3));
    }

    @Test
    void invalidDisconnectDoesNotDiscardTheWill() throws Exception {
        MqttClient observer = subscriber("w", 1);
        MqttClient client = socket(V5).withWill("w", "offline", 1).connect("c", true);
        client.sendDisconnect(0, SESSION_EXPIRY.of(1));
        assertDisconnected(client, 0x82);
        assertThat(observer.receive().text()).isEqualTo("offline");
    }
}
