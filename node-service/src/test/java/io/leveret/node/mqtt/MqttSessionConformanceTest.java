package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.DUP;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttProperty.MAXIMUM_QOS;
import static io.leveret.testing.MqttProperty.MESSAGE_EXPIRY;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.RETAIN_AVAILABLE;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.util.ArrayList;
import java.util.List;

/** Session state, the delivery protocols, retries and ordering: sections 4.1 to 4.6 of the standards. */
class MqttSessionConformanceTest extends ConformanceFixture {
    @Conforms(v3 = "3.1.2-4 3.1.2-5 3.1.3-2 4.1.0-1 4.5.0-1", v5 = "3.1.2-5 3.1.2-23 3.1.3-2 4.5.0-1")
    void storesMessagesForOfflineSession(int level) throws Exception {
        for (String id : List.of("a", "A")) {
            MqttClient client = resume(level, id, false);
            client.subscribe(id, 2);
            client.disconnect();
        }
        MqttClient publisher = client("p");
        publisher.publish("a", "one", 1);
        publisher.publish("a", "two", 2);
        assertThat(drain(resume(level, "A", true), "A")).isEmpty();
        assertThat(drain(resume(level, "a", true), "a"))
                .map(message -> message.text() + " " + message.qos() + " " + message.isDuplicate())
                .containsExactly("one 1 false", "two 2 false");
    }

    @Conforms(v3 = "3.1.2-4 3.2.2-2 3.2.2-3", v5 = "3.1.2-6 3.2.2-3")
    void createsSessionAtConnect(int level) throws Exception {
        resume(level, "c", false).disconnect();
        resume(level, "c", true).close();
        resume(level, "c", true);
        resume(level, "c", true);
    }

    @Conforms(v3 = "3.1.2-6 3.1.4-3 3.2.2-1", v5 = "3.1.2-4 3.1.4-4 3.2.2-2")
    void discardsSessionOnCleanStart(int level) throws Exception {
        MqttClient previous = resume(level, "c", false);
        previous.subscribe("old", 1);
        previous.publish("old", "unacknowledged", 1);
        previous.expect(Type.PUBLISH);
        MqttClient client = socket(level);
        assertThat(client.tryConnect("c", true).isSessionPresent()).isFalse();
        client.subscribe("new", 1);
        client.publish("old", "unsubscribed", 1);
        assertThat(drain(client, "new")).isEmpty();

        MqttClient next = resume(level, "c", false);
        next.subscribe("next", 1);
        next.publish("new", "unsubscribed", 1);
        assertThat(drain(next, "next")).isEmpty();
    }

    @Conforms(v5 = "4.1.0-1 4.1.0-2")
    void expiresSessionOnlyAfterItsConnection(int level) throws Exception {
        MqttClient connected = persistent("connected", 1);
        connected.subscribe("t", 1);
        MqttClient gone = persistent("gone", 1);
        gone.subscribe("t", 1);
        gone.disconnect();
        await().until(() -> queues().equals(List.of("mqtt-subscription-connectedqos1")));
        resume(level, "gone", false);
        assertThat(drain(connected, "t")).isEmpty();

        resume(level, "ended", false).disconnect(SESSION_EXPIRY.of(0));
        resume(level, "ended", false).subscribe("t", 1);
        assertThat(socket(level).tryConnect("ended", false).isSessionPresent()).isTrue();
        resume(level, "ended", false);
    }

    @Conforms(v3 = "4.1.0-2")
    void keepsSessionOfConnectedClientBeyondItsExpiry(int level) throws Exception {
        request("PUT", "policies/@/expiry", "{'pattern':'^mqtt-subscription-c','definition':{'expires':500}}");
        MqttClient client = resume(level, "c", false);
        client.subscribe("t", 1);
        awaitMessageExpiry(1);
        assertThat(drain(client, "t")).isEmpty();
    }

    /** The statements about a lower maximum QoS and unavailable retained messages therefore never apply. */
    @Conforms(v5 = "3.2.2-9 3.2.2-10 3.2.2-12 3.2.2-13")
    void supportsQos2AndRetainInPersistentSession(int level) throws Exception {
        MqttClient client = socket(level).withWill("gone", "will", 2 | RETAIN);
        MqttPacket response = client.tryConnect("c", false, SESSION_EXPIRY.of(600));
        assertThat(response.code()).isZero();
        assertThat(response.property(MAXIMUM_QOS) + response.property(RETAIN_AVAILABLE))
                .isEmpty();
        assertThat(client.subscribe("t", 2)).isEqualTo(2);
        assertThat(client.publish("t", "m", 2 | RETAIN)).isZero();
    }

    @Conforms(v3 = "4.3.2-2", v5 = "4.3.2-4 4.3.2-5")
    void treatsQos1PacketIdAsNewAfterPubAck(int level) throws Exception {
        MqttClient subscriber = subscriber(level, "t", 1);
        MqttClient publisher = clean(level, "p");
        assertExchange(publisher, level, "32 't' 0007 {} 61", "40 0007");
        assertExchange(publisher, level, "3a 't' 0007 {} 62", "40 0007");
        assertThat(drain(subscriber, "t")).map(MqttPacket::text).containsExactly("a", "b");
    }

    @Conforms(v3 = "4.3.3-2", v5 = "4.3.3-8 4.3.3-10 4.3.3-11 4.3.3-12")
    void forwardsQos2MessageOnceAcrossReconnects(int level) throws Exception {
        MqttClient subscriber = subscriber(level, "t", 2);
        MqttClient publisher = resume(level, "p", false);
        assertExchange(publisher, level, "34 't' 0007 {} 61", "50 0007");
        assertExchange(publisher, level, "3c 't' 0007 {} 61", "50 0007");
        assertExchange(resume(level, "p", true), level, "3c 't' 0007 {} 61", "50 0007");
        assertExchange(resume(level, "p", true), level, "62 0007", "70 0007");
        assertExchange(resume(level, "p", true), level, "3c 't' 0007 {} 62", "50 0007");
        assertThat(drain(subscriber, "t")).map(MqttPacket::text).containsExactly("a", "b");
    }

    @Conforms(v5 = "4.3.3-9")
    void treatsQos2PacketIdAsNewAfterRefusal(int level) throws Exception {
        refusePublishes("full");
        MqttClient subscriber = subscriber(level, "t", 2);
        for (MqttClient publisher : List.of(client("clean"), resume(level, "persistent", false))) {
            assertExchange(publisher, level, "34 'full' 0007 {}", "50 0007 83");
            assertExchange(publisher, level, "34 't' 0007 {} 61", "50 0007");
            assertThat(subscriber.receive().text()).isEqualTo("a");
        }
    }

    @Conforms(
            v3 = "2.3.1-4 3.3.1-1 4.3.2-1 4.4.0-1 4.6.0-6",
            v5 = "2.2.1-4 3.3.1-1 4.3.2-1 4.3.2-2 4.3.2-3 4.3.3-1 4.3.3-2 4.3.3-3 4.4.0-1")
    void resendsUnacknowledgedMessagesInOrderWithTheirIds(int level) throws Exception {
        MqttClient publisher = client("p");
        publisher.publish("t", "retained", 1 | RETAIN);
        MqttClient first = resume(level, "c", false);
        first.subscribe("t", 2);
        List<MqttPacket> sent = new ArrayList<>(List.of(first.expect(Type.PUBLISH)));
        for (int i = 0; i < 5; i++) {
            publisher.publish("t", "m" + i, 1 + i % 2);
            sent.add(first.expect(Type.PUBLISH));
        }
        assertThat(sent).map(MqttPacket::flags).containsExactly(3, 2, 4, 2, 4, 2);
        assertThat(sent).map(MqttPacket::id).doesNotHaveDuplicates().doesNotContain(0);
        first.sendAck(Type.PUBACK, sent.remove(1).id(), 0);
        assertThat(first.ping()).isZero();

        for (int round = 0; round < 2; round++) {
            MqttClient client = resume(level, "c", true);
            for (MqttPacket original : sent) {
                assertThat(client.next())
                        .extracting(MqttPacket::text, MqttPacket::id, MqttPacket::flags, MqttPacket::properties)
                        .containsExactly(original.text(), original.id(), original.flags() | DUP, List.of());
            }
            client.close();
        }
    }

    @Conforms(v3 = "4.3.3-1 4.4.0-1", v5 = "4.3.3-4 4.3.3-5 4.3.3-6 4.4.0-1")
    void resendsPubRelInsteadOfMessage(int level) throws Exception {
        MqttClient first = resume(level, "c", false);
        first.subscribe("t", 2);
        client("p").publish("t", "m", 2);
        int id = first.expect(Type.PUBLISH).id();
        first.sendAck(Type.PUBREC, id, 0);
        assertThat(first.expect(Type.PUBREL).id()).isEqualTo(id);

        MqttClient second = resume(level, "c", true);
        assertThat(second.next()).extracting(MqttPacket::type, MqttPacket::id).containsExactly(Type.PUBREL, id);
        second.sendAck(Type.PUBCOMP, id, 0);
        second.disconnect();
        assertThat(drain(resume(level, "c", true), "t")).isEmpty();
    }

    @Conforms(v5 = "3.3.4-9 4.9.0-1")
    void resendsWithinNewReceiveMaximum(int level) throws Exception {
        MqttClient first = resume(level, "c", false);
        first.subscribe("t", 1);
        List<String> payloads = publishNumbers(client("p"), "t", 3, 0);
        for (int i = 0; i < payloads.size(); i++) {
            first.expect(Type.PUBLISH);
        }
        MqttClient client = resume(level, "c", true, RECEIVE_MAXIMUM.of(1));
        for (String payload : payloads) {
            MqttPacket message = client.expect(Type.PUBLISH);
            assertThat(message.text()).isEqualTo(payload);
            assertThat(client.ping()).isZero();
            client.sendAck(Type.PUBACK, message.id(), 0);
        }
    }

    @Conforms(v5 = "4.3.3-7 4.3.3-13")
    void completesQos2ExchangesOfExpiredMessage(int level) throws Exception {
        MqttClient subscriber = resume(level, "c", false);
        subscriber.subscribe("t", 2);
        MqttClient publisher = client("p");
        publisher.sendPublish(7, "t", "m".getBytes(UTF_8), 2, MESSAGE_EXPIRY.of(2));
        publisher.expect(Type.PUBREC);
        int id = subscriber.expect(Type.PUBLISH).id();
        subscriber.close();
        awaitMessageExpiry(2);
        assertExchange(publisher, level, "62 0007", "70 0007");
        assertThat(resume(level, "c", true).next())
                .extracting(MqttPacket::type, MqttPacket::id)
                .containsExactly(Type.PUBLISH, id);
    }

    @Conforms(v5 = "3.3.1-3 4.3.2-2")
    void sendsSharedMessageToNextSubscriberAsNewOne(int level) throws Exception {
        MqttClient first = subscriber(level, "$share/g/t", 1);
        client("p").publish("t", "m", 1);
        first.expect(Type.PUBLISH);
        MqttClient second = subscriber(level, "$share/g/t", 1);
        first.close();
        assertThat(second.receive().isDuplicate()).isFalse();
    }

    @Conforms(v5 = "4.4.0-2")
    void doesNotResendRefusedMessages(int level) throws Exception {
        MqttClient client = resume(level, "c", false);
        client.subscribe("t", 2);
        for (int qos = 1; qos <= 2; qos++) {
            client("p").publish("t", "refused", qos);
            client.sendAck(
                    qos == 1 ? Type.PUBACK : Type.PUBREC,
                    client.expect(Type.PUBLISH).id(),
                    0x80);
        }
        client.disconnect();
        assertThat(drain(resume(level, "c", true), "t")).isEmpty();
    }

    @Conforms(v3 = "4.6.0-5 4.6.0-6 7.0.0-2 7.1.1-1", v5 = "4.6.0-5 4.6.0-6 4.2.0-1")
    void keepsOrderOfEachPublisher(int level) throws Exception {
        MqttClient publisher = clean(level, "p");
        for (int qos = 0; qos <= 1; qos++) {
            MqttClient subscriber = subscriber(level, "t" + qos, qos);
            assertThat(publishNumbers(publisher, "t" + qos, 200, 0)).isEqualTo(receive(subscriber, 200));
        }
    }
}
