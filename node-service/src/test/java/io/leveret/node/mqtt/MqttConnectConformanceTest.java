package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.ASSIGNED_CLIENT_ID;
import static io.leveret.testing.MqttProperty.AUTHENTICATION_METHOD;
import static io.leveret.testing.MqttProperty.MAXIMUM_PACKET_SIZE;
import static io.leveret.testing.MqttProperty.MESSAGE_EXPIRY;
import static io.leveret.testing.MqttProperty.REASON_STRING;
import static io.leveret.testing.MqttProperty.REQUEST_RESPONSE_INFORMATION;
import static io.leveret.testing.MqttProperty.RESPONSE_INFORMATION;
import static io.leveret.testing.MqttProperty.SERVER_KEEP_ALIVE;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static io.leveret.testing.MqttProperty.USER_PROPERTY;
import static io.leveret.testing.MqttProperty.WILL_DELAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import io.leveret.testing.MqttProperty;
import java.time.Duration;
import java.util.List;

/** CONNECT, CONNACK, DISCONNECT and AUTH, with wills and the keep-alive. */
class MqttConnectConformanceTest extends ConformanceFixture {
    @Conforms(v3 = "3.1.0-1 3.1.0-2", v5 = "3.1.0-1 3.1.0-2 3.2.0-2 3.14.0-1")
    void requiresExactlyOneConnect(int level) throws Exception {
        for (String first : List.of("c0", "30 't' {}", "82 0001 {} 't' 00")) {
            MqttClient client = socket(level);
            client.write(packet(level, first));
            assertThat(untilClosed(client)).as(first).isEmpty();
        }
        assertCloses(level, PROTOCOL_ERROR, connectPacket(level, "02", "'again'"));
    }

    @Conforms(v3 = "3.1.2-1 3.1.2-2", v5 = "3.1.2-1 3.1.2-2")
    void refusesUnknownProtocol(int level) throws Exception {
        MqttClient wrongName = socket(level);
        wrongName.write(packet(level, "10 'MQTX' 0" + level + " 02 0000 {} 'c'"));
        assertThat(untilClosed(wrongName)).containsExactly(level == V5 ? "CONNACK 132" : "CONNACK 1");
        MqttClient wrongLevel = socket(level);
        wrongLevel.write(packet(level, "10 'MQTT' 06 02 0000 {} 'c'"));
        assertThat(untilClosed(wrongLevel)).containsExactly("CONNACK 1");
    }

    @Conforms(
            v3 = "3.1.2-3 3.1.2-11 3.1.2-13 3.1.2-14 3.1.2-15 3.1.4-1 3.2.2-6",
            v5 = "3.1.2-3 3.1.2-11 3.1.2-12 3.1.2-13 3.1.4-1")
    void refusesInvalidConnectFlags(int level) throws Exception {
        assertConnectFails(
                level,
                MALFORMED,
                connectPacket(level, "03", "'reserved'"),
                connectPacket(level, "0a", "'will QoS without will'"),
                connectPacket(level, "22", "'will retain without will'"),
                connectPacket(level, "1e", "'will QoS 3' {} 't' 'will'"));
    }

    @Conforms(
            v3 = "3.1.2-9 3.1.2-11 3.1.2-18 3.1.2-19 3.1.2-20 3.1.2-21 3.1.3-3",
            v5 = "3.1.2-9 3.1.2-16 3.1.2-17 3.1.2-18 3.1.2-19 3.1.3-3")
    void refusesPayloadThatContradictsFlags(int level) throws Exception {
        assertConnectFails(
                level,
                MALFORMED,
                connectPacket(level, "02", ""),
                connectPacket(level, "06", "'no will'"),
                connectPacket(level, "06", "'no will payload' {} 't'"),
                connectPacket(level, "02", "'unannounced will' {} 't' 'will'"),
                connectPacket(level, "02", "'unannounced user' 'guest'"),
                connectPacket(level, "82", "'no user'"),
                connectPacket(level, "82", "'unannounced password' 'guest' 'guest'"),
                connectPacket(level, "c2", "'no password' 'guest'"));
    }

    @Conforms(v3 = "3.1.2-22")
    void refusesPasswordWithoutUser(int level) throws Exception {
        assertConnectFails(level, MALFORMED, connectPacket(level, "42", "'c' 'guest'"));
    }

    @Conforms(v3 = "3.1.3-1 3.1.4-4 3.2.0-1", v5 = "3.1.3-1 3.1.4-5 3.2.0-1 3.2.2-1")
    void acceptsAllFieldsAndRespondsWithConnAckFirst(int level) throws Exception {
        MqttClient observer = subscriber(level, "gone", 0);
        MqttClient client = socket(level);
        client.write(packet(level, connectPacket(level, "c6", "'c' {} 'gone' 'will' '" + vhost + ":guest' 'guest'")));
        client.write(packet(level, "c0"));
        assertThat(client.next())
                .extracting(MqttPacket::type, MqttPacket::flags, MqttPacket::codes)
                .containsExactly(Type.CONNACK, 0, List.of(0));
        client.expect(Type.PINGRESP);
        client.close();
        assertThat(observer.receive().text()).isEqualTo("will");
    }

    @Conforms(v3 = "3.1.3-5", v5 = "3.1.3-5")
    void acceptsPortableClientIds(int level) throws Exception {
        for (String id : List.of("0", "0123456789abcdefghijklm", "nopqrstuvwxyzABCDEFGHIJ", "KLMNOPQRSTUVWXYZ")) {
            assertThat(clean(level, id).subscribe("t", 1)).isOne();
        }
    }

    @Conforms(v3 = "3.1.3-6", v5 = "3.1.3-6")
    void separatesClientsWithoutId(int level) throws Exception {
        MqttClient first = subscriber(level, "a", 1);
        MqttClient second = subscriber(level, "b", 1);
        assertThat(drain(first, "a")).isEmpty();
        assertThat(drain(second, "b")).isEmpty();
    }

    @Conforms(v5 = "3.1.3-7 3.2.2-16")
    void reportsAssignedClientId(int level) throws Exception {
        MqttClient client = socket(level);
        String id = client.tryConnect("", false, SESSION_EXPIRY.of(600)).property(ASSIGNED_CLIENT_ID);
        assertThat(socket(level).tryConnect("", true).property(ASSIGNED_CLIENT_ID))
                .isNotEmpty()
                .isNotEqualTo(id);
        client.subscribe("t", 1);
        client.disconnect();
        assertThat(drain(resume(level, id, true), "t")).isEmpty();
    }

    @Conforms(v3 = "3.1.3-7 3.1.3-8")
    void refusesPersistentSessionWithoutId(int level) throws Exception {
        MqttClient client = socket(level);
        client.sendConnect("", false);
        assertThat(untilClosed(client)).containsExactly("CONNACK 2");
    }

    @Conforms(v3 = "3.1.3-9", v5 = "3.1.3-8")
    void refusesLongClientId(int level) throws Exception {
        MqttClient client = socket(level);
        client.sendConnect("c".repeat(234), true);
        assertThat(untilClosed(client)).containsExactly(level == V5 ? "CONNACK 133" : "CONNACK 2");
    }

    @Conforms(v3 = "3.1.4-2", v5 = "3.1.4-3 3.14.2-1 3.14.2-2")
    void disconnectsPreviousOwnerOfClientId(int level) throws Exception {
        MqttClient previous = resume(level, "c", false);
        clean(level, "c").ping();
        if (level == V5) {
            MqttPacket disconnect = previous.expect(Type.DISCONNECT);
            assertThat(disconnect.code()).isEqualTo(0x8e);
            assertThat(disconnect.property(SESSION_EXPIRY)).isEmpty();
        }
        previous.expect(Type.CLOSED);
    }

    @Conforms(v3 = "3.1.4-5 3.2.2-4 3.2.2-5", v5 = "3.1.4-2 3.1.4-6 3.2.2-6 3.2.2-7 3.2.2-8 3.14.0-1 4.13.2-1")
    void ignoresEverythingAfterRefusedConnect(int level) throws Exception {
        MqttClient owner = resume(level, "c", false);
        owner.subscribe("t", 1);
        request("PUT", "users/stranger", "{'password':'secret','tags':''}");
        MqttClient stranger =
                socket(level).withLogin(vhost + ":stranger", "secret").withWill("t", "will", 1);
        stranger.sendConnect("c", false);
        stranger.publish("t", "refused", 0);
        assertThat(stranger.next())
                .extracting(MqttPacket::type, MqttPacket::flags, MqttPacket::code)
                .containsExactly(Type.CONNACK, 0, level == V5 ? 0x87 : 5);
        assertThat(untilClosed(stranger)).isEmpty();
        assertThat(drain(owner, "t")).isEmpty();
    }

    @Conforms(v3 = "3.1.2-24", v5 = "3.1.2-22 3.2.2-22")
    void closesSilentConnectionAsIfNetworkHadFailed(int level) throws Exception {
        MqttClient withoutKeepAlive = subscriber(level, "gone", 1);
        MqttClient client = socket(level).withKeepAlive(1).withWill("gone", "will", 1);
        long start = System.nanoTime();
        assertThat(client.tryConnect("c", true).property(SERVER_KEEP_ALIVE)).isEmpty();
        assertThat(untilClosed(client)).isEqualTo(level == V5 ? List.of("DISCONNECT 141") : List.of());
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isBetween(Duration.ofMillis(1_500), Duration.ofSeconds(20));
        assertThat(withoutKeepAlive.receive().text()).isEqualTo("will");
    }

    @Conforms(v3 = "3.1.2-8 3.1.2-9 3.1.2-10 3.1.2-12", v5 = "3.1.2-7 3.1.2-8 3.1.2-10")
    void publishesWillOnce(int level) throws Exception {
        MqttClient observer = subscriber(level, "gone", 2);
        for (int qos = 0; qos <= 2; qos++) {
            socket(level).withWill("gone", "will", qos).connect("c", true).close();
            assertThat(observer.receive())
                    .extracting(MqttPacket::text, MqttPacket::qos)
                    .containsExactly("will", qos);
        }
        socket(level).withWill("gone", "error", 1).connect("c", false).write(packet(level, "00"));
        assertThat(observer.receive().text()).isEqualTo("error");
        socket(level).withWill("gone", "takeover", 1).connect("c", false);
        socket(level).connect("c", false).close();
        clean(level, "c");
        assertThat(drain(observer, "gone")).map(MqttPacket::text).containsExactly("takeover");
    }

    @Conforms(v3 = "3.1.2-10 3.14.4-3", v5 = "3.1.2-10 3.14.4-3")
    void discardsWillOnlyAfterNormalDisconnect(int level) throws Exception {
        MqttClient observer = subscriber(level, "gone", 1);
        for (String disconnect : level == V5 ? List.of("e0", "e0 00", "e0 04", "e0 80", "e1") : List.of("e0", "e1")) {
            MqttClient client = socket(level).withWill("gone", disconnect, 1).connect("c", true);
            client.write(packet(level, disconnect));
            untilClosed(client);
        }
        clean(level, "c");
        assertThat(drain(observer, "gone"))
                .map(MqttPacket::text)
                .isEqualTo(level == V5 ? List.of("e0 04", "e0 80", "e1") : List.of("e1"));
    }

    @Conforms(v3 = "3.1.2-16 3.1.2-17", v5 = "3.1.2-14 3.1.2-15")
    void retainsWillOnRequest(int level) throws Exception {
        socket(level).withWill("kept", "will", 1 | RETAIN).connect("c", true);
        socket(level).withWill("live", "will", 1).connect("c", true);
        clean(level, "c");
        assertThat(retained(level, "kept")).containsExactly("will 1");
        assertThat(retained(level, "live")).isEmpty();
    }

    @Conforms(v5 = "3.1.2-8 3.1.3-9")
    void delaysWillUntilDelayOrSessionEnds(int level) throws Exception {
        MqttClient observer = subscriber(level, "gone", 1);
        dropWithDelayedWill("returned", 600, 600);
        socket(level).connect("returned", false).disconnect();
        dropWithDelayedWill("restarted", 600, 600);
        clean(level, "restarted");
        assertThat(observer.receive().text()).isEqualTo("restarted");
        dropWithDelayedWill("transient", 600, 0);
        assertThat(observer.receive().text()).isEqualTo("transient");

        long start = System.nanoTime();
        dropWithDelayedWill("delayed", 1, 600);
        dropWithDelayedWill("expired", 600, 1);
        String first = observer.receive().text();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(990));
        assertThat(List.of(first, observer.receive().text())).containsExactlyInAnyOrder("delayed", "expired");
        assertThat(drain(observer, "gone")).isEmpty();
    }

    private void dropWithDelayedWill(String id, int delaySeconds, int expirySeconds) throws Exception {
        socket(V5)
                .withWill("gone", id, 1, WILL_DELAY.of(delaySeconds))
                .connect(id, true, SESSION_EXPIRY.of(expirySeconds))
                .close();
    }

    @Conforms(v5 = "3.1.3-10")
    void keepsOrderOfWillProperties(int level) throws Exception {
        MqttClient observer = subscriber(level, "gone", 1);
        MqttProperty.Value[] properties = {USER_PROPERTY.of("z=1"), USER_PROPERTY.of("a=2"), USER_PROPERTY.of("m=3")};
        socket(level).withWill("gone", "", 1, properties).connect("c", true).close();
        assertThat(observer.receive().properties()).containsExactly(properties);
    }

    @Conforms(v5 = "3.3.2-6")
    void countsExpiryOfWillFromItsPublication(int level) throws Exception {
        MqttClient offline = resume(level, "offline", false);
        offline.subscribe("gone", 1);
        offline.disconnect();
        socket(level).withWill("gone", "", 1, MESSAGE_EXPIRY.of(600)).connect("c", true);
        clean(level, "c");
        awaitMessageExpiry(1);
        assertThat(resume(level, "offline", true).receive().property(MESSAGE_EXPIRY))
                .asInt()
                .isBetween(540, 599);
    }

    @Conforms(v5 = "3.1.2-28 4.12.0-6 4.12.0-7")
    void usesNeitherResponseInformationNorAuthUnlessRequested(int level) throws Exception {
        MqttClient client = socket(level);
        assertThat(client.tryConnect("c", true, REQUEST_RESPONSE_INFORMATION.of(0))
                        .properties())
                .map(MqttProperty.Value::property)
                .doesNotContain(RESPONSE_INFORMATION, AUTHENTICATION_METHOD);
        client.write(packet(level, "f0 19 {15 'SCRAM-SHA-1'}"));
        assertDisconnected(client, PROTOCOL_ERROR);
    }

    @Conforms(v5 = "4.12.0-1 4.12.0-4")
    void refusesAuthenticationMethod(int level) throws Exception {
        assertConnectFails(level, 0x8c, "10 'MQTT' 05 02 0000 {15 'SCRAM-SHA-1'} 'c'");
    }

    @Conforms(v5 = "3.1.2-24 3.2.2-19 3.2.2-20 3.14.2-3 3.14.2-4")
    void omitsReasonStringThatExceedsMaximumPacketSize(int level) throws Exception {
        String longId = "c".repeat(234);
        assertThat(socket(level).tryConnect(longId, true).property(REASON_STRING))
                .hasSizeGreaterThan(30);
        for (MqttPacket refusal : List.of(
                socket(level).tryConnect(longId, true, MAXIMUM_PACKET_SIZE.of(30)),
                socket(level).withLogin("nowhere:guest", "guest").tryConnect("c", true, MAXIMUM_PACKET_SIZE.of(30)))) {
            assertThat(refusal.code()).isGreaterThan(0x80);
            assertThat(refusal.properties()).isEmpty();
        }
        MqttClient client = client("c", MAXIMUM_PACKET_SIZE.of(30));
        clean(V3_1_1, "c");
        assertThat(client.expect(Type.DISCONNECT).properties()).isEmpty();
    }
}
