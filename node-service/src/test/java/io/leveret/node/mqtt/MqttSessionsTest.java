package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.RETAIN_AS_PUBLISHED;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static io.leveret.testing.MqttProperty.SUBSCRIPTION_ID;
import static io.leveret.testing.MqttProperty.USER_PROPERTY;
import static io.leveret.testing.MqttProperty.WILL_DELAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MqttSessionsTest extends MqttFixture {
    private static final String QUEUE = "mqtt-subscription-cqos1";

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of(
                "LEVERET_MQTT_MAX_SUBSCRIPTIONS",
                "200",
                "LEVERET_MQTT_MAX_QOS0_BACKLOG",
                "1000",
                "LEVERET_MQTT_WILL_GRACE_SECONDS",
                "600");
    }

    private long expirySeconds(String queue) throws Exception {
        return get("queues/@/" + queue).at("/arguments/x-expires").asLong() / 1_000;
    }

    @ParameterizedTest
    @ValueSource(ints = {V3_1_1, V5})
    void resumesSessionUntilCleanStart(int level) throws Exception {
        MqttClient first = socket(level);
        assertThat(first.tryConnect("c", false, SESSION_EXPIRY.of(-1)).isSessionPresent())
                .isFalse();
        assertThat(first.subscribe("t", 2)).isEqualTo(2);
        first.publish("t", "unacked", 1);
        first.expect(Type.PUBLISH);
        first.disconnect();
        client("p").publish("t", "offline", 1);
        assertThat(expirySeconds(QUEUE)).isEqualTo(86_400);

        MqttClient second = socket(level);
        second.sendConnect("c", false, SESSION_EXPIRY.of(-1));
        assertThat(second.next())
                .extracting(MqttPacket::type, MqttPacket::isSessionPresent)
                .containsExactly(Type.CONNACK, true);
        assertThat(second.receive())
                .extracting(MqttPacket::text, MqttPacket::isDuplicate)
                .containsExactly("unacked", true);
        assertThat(second.receive().text()).isEqualTo("offline");

        assertThat(socket(level).tryConnect("c", true).isSessionPresent()).isFalse();
        assertThat(queues()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "quorum"})
    void retryPolicyDoesNotReorderSession(String type) throws Exception {
        request("PUT", "queues/@/" + QUEUE, "{'durable':true,'arguments':{'x-queue-type':'" + type + "'}}");
        request(
                "PUT",
                "policies/@/retry",
                "{'pattern':'','definition':{'delayed-retry-type':'all','delayed-retry-min':600000}}");
        MqttClient first = persistent("c", 600);
        first.subscribe("t", 1);
        first.publish("t", "on", 1);
        first.expect(Type.PUBLISH);
        first.close();
        client("p").publish("t", "off", 1);

        MqttClient second = persistent("c", 600);
        assertThat(second.receive().text()).isEqualTo("on");
        assertThat(second.receive().text()).isEqualTo("off");
    }

    @Test
    void heldMessagesDoNotCountAsDelivered() throws Exception {
        int groups = 16;
        MqttClient first = socket(V5).connect("c", false, SESSION_EXPIRY.of(600), RECEIVE_MAXIMUM.of(1));
        for (int group = 0; group < groups; group++) {
            first.subscribe("$share/" + group + "/t", 1);
        }
        client("p").publish("t", "", 1);
        first.expect(Type.PUBLISH);
        first.ping();
        first.close();

        MqttClient second = persistent("c", 600);
        int duplicates = 0;
        for (int group = 0; group < groups; group++) {
            duplicates += second.receive().isDuplicate() ? 1 : 0;
        }
        assertThat(duplicates).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void cleanStartDiscardsSessionImportedAfterConnect(int expirySeconds) throws Exception {
        MqttClient client = client("c", SESSION_EXPIRY.of(expirySeconds));
        importSession("c", "old");
        client.subscribe("first", 2);
        client.subscribe("second", 1);
        MqttClient publisher = client("p");
        for (String topic : List.of("old", "first", "second")) {
            publisher.publish(topic, topic, 1);
        }
        assertThat(receive(client, 2)).containsExactly("first", "second");
    }

    @Test
    void ackFromPreviousConnectionSettlesItsOwnMessage() throws Exception {
        MqttClient first = persistent("c", 600);
        first.subscribe("t", 1);
        publishNumbers(first, "t", 3, 0);
        first.receive();
        int staleId = first.expect(Type.PUBLISH).id();
        first.disconnect();
        MqttClient second = persistent("c", 600);
        second.expect(Type.PUBLISH);
        second.expect(Type.PUBLISH);
        second.sendAck(Type.PUBACK, staleId, 0);
        second.disconnect();
        assertThat(receive(persistent("c", 600), 1)).containsExactly("2");
    }

    @Test
    void changesExpiryWithoutLosingMessages() throws Exception {
        MqttClient first = persistent("c", 600);
        first.subscribe("t", 1);
        first.publish("t", "kept", 1);
        first.disconnect(SESSION_EXPIRY.of(700));
        assertThat(expirySeconds(QUEUE)).isEqualTo(700);
        MqttClient second = persistent("c", 1);
        assertThat(second.receive().text()).isEqualTo("kept");
        second.close();
        await().until(() -> queues().isEmpty());
    }

    @Test
    void endsStoredSessionWithExpiryOfZero() throws Exception {
        persistent("c", 600).subscribe("t", 1);
        persistent("c", 600).disconnect(SESSION_EXPIRY.of(0));
        assertThat(queues()).isEmpty();
        persistent("c", 600).subscribe("t", 1);
        MqttClient last = persistent("c", 0);
        last.publish("t", "resumed", 1);
        assertThat(last.receive().text()).isEqualTo("resumed");
        last.close();
        await().until(() -> queues().isEmpty());
    }

    @Test
    void resumesImportedQueue() throws Exception {
        var amqp = amqp();
        amqp.queueDeclare(QUEUE, true, false, false, Map.of("x-queue-type", "quorum", "x-message-ttl", 600_000));
        amqp.queueBind(QUEUE, "amq.topic", "a.*", Map.of("x-binding-key", "a.*"));
        MqttClient publisher = client("p");
        publisher.publish("a/b", "imported", 1);
        MqttClient client = socket(V3_1_1).connect("c", false);
        assertThat(client.receive().text()).isEqualTo("imported");
        assertThat(client.subscribe("other", 1)).isEqualTo(1);
        client.unsubscribe("a/+");
        assertThat(publisher.publish("a/b", "", 1)).isEqualTo(0x10);
        amqp.queueDelete(QUEUE);
        client.expect(Type.CLOSED);
    }

    @Test
    void changesSubscriptionWithoutGap() throws Exception {
        MqttClient client = subscriber("t", 0);
        MqttClient publisher = client("p");
        Set<String> missing = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            if (i % 20 == 0) {
                client.sendSubscribe(List.of("t"), i / 40 % 2, SUBSCRIPTION_ID.of(i + 1));
            }
            publisher.publish("t", "m" + i, 1);
            missing.add("m" + i);
            if (i % 20 == 19) {
                client.expect(Type.SUBACK);
            }
        }
        while (!missing.isEmpty()) {
            missing.remove(client.receive().text());
        }
        assertThat(get("exchanges/@/amq.topic/bindings/source")).hasSize(1);
        assertThat(List.of(client.unsubscribe("t"), client.unsubscribe("t"))).containsExactly(0, 0x11);
    }

    @Test
    void refusesInvalidAndExcessFilters() throws Exception {
        MqttClient client = client("c");
        client.sendSubscribe(
                List.of("a/#/b", "", "x".repeat(256), "$share/g", "$share/+/t", "$share/g/" + "x".repeat(250)), 1);
        assertThat(client.expect(Type.SUBACK).codes()).hasSize(6).containsOnly(0x8f);
        client.sendSubscribe(
                IntStream.rangeClosed(0, 200).mapToObj(i -> "t" + i).toList(), 1);
        assertThat(client.expect(Type.SUBACK).codes()).endsWith(1, 0x97);
        assertThat(client.publish("t199", "", 1)).isZero();
        assertThat(socket(V3_1_1).connect("", true).subscribe("a#", 0)).isEqualTo(0x80);
    }

    @Test
    void boundsOnlyTheQos0Backlog() throws Exception {
        for (int qos = 0; qos <= 1; qos++) {
            MqttClient client = persistent("c" + qos, 600);
            client.subscribe("t", qos);
            client.disconnect();
        }
        List<String> sent = publishNumbers(client("p"), "t", 1_010, 0);
        assertThat(receive(persistent("c0", 600), 1_000)).isEqualTo(sent.subList(10, 1_010));
        assertThat(receive(persistent("c1", 600), 1_010)).isEqualTo(sent);
        assertThat(get("queues/@/mqtt-subscription-c0qos0/discards").toString()).contains("maxlen");
    }

    @Test
    void sharesMessagesWithinGroup() throws Exception {
        MqttClient stuck = client("stuck", RECEIVE_MAXIMUM.of(1));
        stuck.subscribe("$share/g/t/+", 1);
        MqttClient member = subscriber("$share/g/t/+", 0);
        MqttClient otherGroup = subscriber("$share/h/t/+", 1);
        List<String> sent = publishNumbers(client("p"), "t/1", 40, 0);
        String unacked = stuck.expect(Type.PUBLISH).text();
        assertThat(receive(member, 39)).doesNotHaveDuplicates().doesNotContain(unacked);
        stuck.close();
        assertThat(member.receive().text()).isEqualTo(unacked);
        assertThat(receive(otherGroup, 40)).isEqualTo(sent);
    }

    @Test
    void keepsSharedQueueForPersistentMembers() throws Exception {
        MqttClient first = persistent("c", 600);
        first.subscribe("$share/g.1/t", 1);
        first.disconnect();
        subscriber("$share/g.1/t", 1).disconnect();
        assertThat(expirySeconds("mqtt-shared-g.1%2Ft")).isEqualTo(600);
        client("p").publish("t", "offline", 1);
        MqttClient second = persistent("c", 900);
        assertThat(second.receive().text()).isEqualTo("offline");
        assertThat(expirySeconds("mqtt-shared-g.1%2Ft")).isEqualTo(900);
        second.unsubscribe("$share/g.1/t");
        assertThat(expirySeconds("mqtt-shared-g.1%2Ft")).isEqualTo(60);
    }

    @Test
    void returnsHeldMessagesWhenMemberUnsubscribes() throws Exception {
        MqttClient leaving = client("c", RECEIVE_MAXIMUM.of(2));
        leaving.subscribe("own", 1);
        leaving.subscribe("$share/g/t", 1);
        leaving.publish("own", "", 1);
        leaving.expect(Type.PUBLISH);
        publishNumbers(leaving, "t", 3, 0);
        leaving.expect(Type.PUBLISH);
        leaving.unsubscribe("$share/g/t");
        assertThat(receive(subscriber("$share/g/t", 1), 2)).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void takeoverPublishesWillAndReplacesExclusiveQueue() throws Exception {
        MqttClient observer = subscriber("status", 1);
        MqttClient previous = null;
        for (int i = 0; i < 10; i++) {
            MqttClient client = socket(V5).withWill("status", "offline", 1).connect("c", true);
            client.subscribe("status", 1);
            client.publish("status", "online", 1);
            if (previous != null) {
                assertDisconnected(previous, 0x8e);
                assertThat(observer.receive().text()).isEqualTo("offline");
            }
            assertThat(List.of(observer.receive().text(), client.receive().text()))
                    .containsOnly("online");
            previous = client;
        }
    }

    @Test
    void deletesExclusiveQueueOfOwnerThatNeverCloses() throws Exception {
        amqp().queueDeclare(QUEUE, false, true, false, null);
        MqttClient client = socket(V3_1_1);
        assertThat(client.tryConnect("c", false).isSessionPresent()).isFalse();
        assertThat(client.subscribe("t", 1)).isEqualTo(1);
    }

    @Test
    void publishesWillUnlessClientDisconnectsNormally() throws Exception {
        MqttClient observer = subscriber("w", 2 | RETAIN_AS_PUBLISHED);
        socket(V5).withWill("w", "normal", 1).connect("c", true).disconnect();
        socket(V5).withWill("w", "requested", 1).connect("c", true).sendDisconnect(4);
        assertThat(observer.receive().text()).isEqualTo("requested");
        socket(V5)
                .withWill("w", "lost", 2 | RETAIN, WILL_DELAY.of(600), USER_PROPERTY.of("k=v"))
                .connect("c", true)
                .close();
        assertThat(observer.receive())
                .extracting(MqttPacket::text, MqttPacket::qos, MqttPacket::isRetained, MqttPacket::properties)
                .containsExactly("lost", 2, true, List.of(USER_PROPERTY.of("k=v")));

        long start = System.nanoTime();
        assertDisconnected(
                socket(V5).withKeepAlive(1).withWill("w", "silent", 0).connect("c", true), 0x8d);
        assertThat(System.nanoTime() - start).isGreaterThan(1_500_000_000L);
        assertThat(observer.receive().text()).isEqualTo("silent");
    }

    @Test
    void withholdsWillOfDrainedClientThatReturns() throws Exception {
        MqttClient client = socket(V5).withWill("w", "offline", 1).connect("c", false, SESSION_EXPIRY.of(600));
        client.subscribe("w", 1);
        request("PUT", "node/maintenance", "");
        assertDisconnected(client, 0x8b);
        request("DELETE", "node/maintenance", "");
        MqttClient returned = await().ignoreExceptions().until(() -> persistent("c", 600), Objects::nonNull);
        returned.publish("w", "online", 1);
        assertThat(returned.receive().text()).isEqualTo("online");
    }
}
