package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.DUP;
import static io.leveret.testing.MqttClient.NO_LOCAL;
import static io.leveret.testing.MqttClient.NO_RETAINED;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.RETAINED_IF_NEW;
import static io.leveret.testing.MqttClient.RETAIN_AS_PUBLISHED;
import static io.leveret.testing.MqttClient.V3_1;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.CONTENT_TYPE;
import static io.leveret.testing.MqttProperty.CORRELATION_DATA;
import static io.leveret.testing.MqttProperty.MAXIMUM_PACKET_SIZE;
import static io.leveret.testing.MqttProperty.MESSAGE_EXPIRY;
import static io.leveret.testing.MqttProperty.PAYLOAD_FORMAT;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.RESPONSE_TOPIC;
import static io.leveret.testing.MqttProperty.SUBSCRIPTION_ID;
import static io.leveret.testing.MqttProperty.TOPIC_ALIAS;
import static io.leveret.testing.MqttProperty.TOPIC_ALIAS_MAXIMUM;
import static io.leveret.testing.MqttProperty.USER_PROPERTY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import io.leveret.testing.MqttProperty;
import io.leveret.testing.StompClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MqttMessagesTest extends MqttFixture {
    @Override
    Map<String, String> settings(Path directory) {
        return Map.of("LEVERET_MQTT_SPARKPLUG", "true", "LEVERET_MQTT_MAX_PACKET_SIZE", "4000000");
    }

    @ParameterizedTest
    @ValueSource(ints = {V3_1, V3_1_1, V5})
    void deliversWithTheLowerQos(int level) throws Exception {
        MqttClient client = socket(level).connect("c".repeat(233), true);
        for (int granted = 0; granted <= 2; granted++) {
            assertThat(client.subscribe("spBv1.0/+/#", granted)).isEqualTo(granted);
            for (int qos = 0; qos <= 2; qos++) {
                client.publish("spBv1.0/é", granted + "-" + qos, qos);
                assertThat(client.receive())
                        .extracting(MqttPacket::topic, MqttPacket::text, MqttPacket::qos)
                        .containsExactly("spBv1.0/é", granted + "-" + qos, Math.min(granted, qos));
            }
        }
    }

    @Test
    void deliversBurstsAndLargePayloads() throws Exception {
        MqttClient subscriber = subscriber("t", 0);
        MqttClient publisher = client("p");
        assertThat(publishNumbers(publisher, "t", 10_000, 0)).isEqualTo(receive(subscriber, 10_000));
        String large = "abc".repeat(1_000_000);
        publisher.publish("t", large, 1);
        assertThat(subscriber.receive().text()).isEqualTo(large);
    }

    @Test
    void ignoresQos2ResendUntilItIsReleased() throws Exception {
        MqttClient subscriber = subscriber("t", 2);
        MqttClient publisher = client("p");
        for (String payload : List.of("a", "b")) {
            publisher.sendPublish(7, "t", payload.getBytes(UTF_8), 2);
            publisher.sendPublish(7, "t", payload.getBytes(UTF_8), 2 | DUP);
            publisher.expect(Type.PUBREC);
            publisher.expect(Type.PUBREC);
            publisher.sendAck(Type.PUBREL, 7, 0);
            assertThat(publisher.expect(Type.PUBCOMP).code()).isZero();
        }
        assertThat(receive(subscriber, 2)).containsExactly("a", "b");
    }

    @Test
    void neverAcknowledgesRefusedPublish() throws Exception {
        var amqp = amqp();
        amqp.queueDeclare("full", true, false, false, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        amqp.queueBind("full", "amq.topic", "t");
        MqttClient modern = client("modern");
        assertThat(List.of(
                        modern.publish("t", "", 1),
                        modern.publish("t", "", 1),
                        modern.publish("t", "", 2),
                        modern.publish("other", "", 1)))
                .containsExactly(0, 0x83, 0x83, 0x10);
        MqttClient legacy = socket(V3_1_1).connect("legacy", true);
        legacy.sendPublish(1, "t", new byte[0], 1);
        legacy.expect(Type.CLOSED);
    }

    @Test
    void processesPacketsOfClientThatDoesNotWait() throws Exception {
        MqttClient subscriber = subscriber("t", 1);
        for (int i = 0; i < 5; i++) {
            MqttClient hasty = socket(V3_1_1).withWill("t", "will", 1);
            hasty.sendConnect("hasty", true);
            hasty.publish("t", "m" + i, RETAIN);
            hasty.sendDisconnect(0);
            hasty.close();
            assertThat(subscriber.receive().text()).isEqualTo("m" + i);
        }
        MqttClient large = socket(V5);
        large.sendConnect("hasty", true);
        large.publish("t", "x".repeat(200_000), 0);
        assertThat(subscriber.receive().payload()).hasSize(200_000);
    }

    @Test
    void preservesPropertiesThatAmqpCannotRepresent() throws Exception {
        MqttClient client = subscriber("t", 1);
        MqttProperty.Value[] properties = {
            PAYLOAD_FORMAT.of(1),
            CONTENT_TYPE.of("t".repeat(300)),
            RESPONSE_TOPIC.of("a.b/c"),
            CORRELATION_DATA.of("\0\377"),
            USER_PROPERTY.of("z=1"),
            USER_PROPERTY.of("CC=x"),
            USER_PROPERTY.of("z=2")
        };
        client.publish("t", "", 1, properties);
        assertThat(client.receive().properties()).containsExactly(properties);
        client.publish("t", "", 1, USER_PROPERTY.of("only=one"));
        assertThat(client.receive().properties()).containsExactly(USER_PROPERTY.of("only=one"));
    }

    @Test
    void exchangesMessagesWithAmqpAndStomp() throws Exception {
        var amqp = amqp();
        amqp.queueDeclare("q", true, false, false, null);
        amqp.queueBind("q", "amq.topic", "up.*");
        StompClient stomp = closeLater(new StompClient(stompPort)).connect("host:" + vhost);
        stomp.call("SUBSCRIBE", "", "id:1", "destination:/topic/up.*");
        MqttClient client = subscriber("down/+", 1);

        client.publish(
                "up/1",
                "reading",
                1,
                CONTENT_TYPE.of("text"),
                RESPONSE_TOPIC.of("down/1"),
                CORRELATION_DATA.of("42"),
                MESSAGE_EXPIRY.of(600),
                USER_PROPERTY.of("k=v"));
        var properties = amqp.basicGet("q", true).getProps();
        assertThat(List.of(
                        properties.getDeliveryMode(),
                        properties.getContentType(),
                        properties.getCorrelationId(),
                        properties.getExpiration()))
                .containsExactly(2, "text", "42", "600000");
        assertThat(new TreeMap<>(properties.getHeaders())).hasToString("{k=v, x-reply-to-topic=down.1}");
        assertThat(stomp.expect("MESSAGE").text()).isEqualTo("reading");

        amqp.basicPublish("amq.topic", "down.#", null, new byte[0]);
        amqp.basicPublish(
                "amq.topic",
                "down.1",
                properties
                        .builder()
                        .timestamp(null)
                        .headers(Map.of("n", 1, "list", List.of()))
                        .build(),
                new byte[0]);
        assertThat(client.receive().properties())
                .containsExactly(
                        CONTENT_TYPE.of("text"),
                        CORRELATION_DATA.of("42"),
                        MESSAGE_EXPIRY.of(600),
                        USER_PROPERTY.of("n=1"));
        amqp.basicPublish(
                "amq.topic",
                "down.1",
                properties
                        .builder()
                        .timestamp(Date.from(Instant.now().minusSeconds(100)))
                        .build(),
                new byte[0]);
        assertThat(client.receive().property(MESSAGE_EXPIRY)).asInt().isBetween(380, 500);
        stomp.call("SEND", "command", "destination:/topic/down.2");
        assertThat(client.receive())
                .extracting(MqttPacket::topic, MqttPacket::qos)
                .containsExactly("down/2", 0);
    }

    @Test
    void offersTopicAliasesOnlyToClientsThatCannotResend() throws Exception {
        assertThat(List.of(
                        socket(V5).tryConnect("a", true),
                        socket(V5).tryConnect("b", false),
                        socket(V5).tryConnect("c", true, MqttProperty.SESSION_EXPIRY.of(60))))
                .extracting(response -> response.property(TOPIC_ALIAS_MAXIMUM))
                .containsExactly("16", "0", "0");
    }

    @Test
    void usesTopicAliasesInBothDirections() throws Exception {
        MqttClient client = client("c", TOPIC_ALIAS_MAXIMUM.of(1));
        client.subscribe("+", 1);
        client.publish("a", "", 1, TOPIC_ALIAS.of(16));
        client.publish("", "", 1, TOPIC_ALIAS.of(16));
        client.publish("b", "", 1);
        assertThat(List.of(client.receive(), client.receive(), client.receive()))
                .map(packet -> packet.topic() + packet.property(TOPIC_ALIAS))
                .containsExactly("a1", "1", "b");
    }

    @Test
    void appliesSubscriptionOptionsAfterResume() throws Exception {
        MqttClient first = persistent("c", 600);
        first.subscribe("a/#", 1 | NO_LOCAL, SUBSCRIPTION_ID.of(1));
        first.subscribe("+/b", 1 | RETAIN_AS_PUBLISHED, SUBSCRIPTION_ID.of(300));
        MqttClient client = persistent("c", 600);
        client.publish("a/x", "own", 1);
        MqttClient other = client("other");
        other.publish("a/b", "", 1 | RETAIN);
        other.publish("a", "", 1 | RETAIN);
        MqttPacket both = client.receive();
        assertThat(both.properties()).containsExactlyInAnyOrder(SUBSCRIPTION_ID.of(1), SUBSCRIPTION_ID.of(300));
        assertThat(both.isRetained()).isTrue();
        assertThat(client.receive())
                .extracting(MqttPacket::isRetained, MqttPacket::properties)
                .containsExactly(false, List.of(SUBSCRIPTION_ID.of(1)));
    }

    @Test
    void hidesDollarTopicsFromLeadingWildcards() throws Exception {
        MqttClient publisher = client("p");
        publisher.publish("$SYS/x", "retained", 1 | RETAIN);
        MqttClient all = subscriber("#", 1);
        MqttClient explicit = subscriber("$SYS/#", 1);
        List<String> live = publishNumbers(publisher, "$SYS/y", 30, 0);
        publisher.publish("t", "visible", 1);
        assertThat(all.receive().text()).isEqualTo("visible");
        assertThat(receive(explicit, 31)).startsWith("retained").containsSequence(live);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void rejectsMessageThatIsTooLargeForClient(int qos) throws Exception {
        request(
                "PUT",
                "policies/@/dlx",
                "{'pattern':'smallqos','definition':{'dead-letter-exchange':'amq.topic','dead-letter-routing-key':'dead'}}");
        MqttClient observer = subscriber("dead", 1);
        MqttClient client = client("small", MAXIMUM_PACKET_SIZE.of(50));
        client.subscribe("t", qos);
        observer.publish("t", "x".repeat(50), 1);
        observer.publish("t", "fits", 1);
        assertThat(client.receive().text()).isEqualTo("fits");
        assertThat(observer.receive().payload()).hasSize(50);
    }

    @Test
    void sendsRetainedMessagesAsRequested() throws Exception {
        MqttClient client = client("c");
        client.publish("r/1", "old", 1 | RETAIN);
        client.publish("r/1", "new", 1 | RETAIN);
        client.publish("r/2", "deleted", RETAIN);
        client.publish("r/2", "", 1 | RETAIN);
        client.publish("unrouted", "", 1);
        assertThat(get("exchanges/@/amq.topic/discards").toString())
                .contains("unrouted")
                .doesNotContain("r.1");

        client.subscribe("r/+", 1 | RETAINED_IF_NEW);
        assertThat(client.receive())
                .extracting(MqttPacket::text, MqttPacket::isRetained)
                .containsExactly("new", true);
        client.subscribe("r/+", 1 | RETAINED_IF_NEW);
        client.subscribe("r/#", 1 | NO_RETAINED);
        client.publish("r/3", "live", 1);
        assertThat(client.receive().text()).isEqualTo("live");
        client.subscribe("r/+", 1);
        assertThat(client.receive().text()).isEqualTo("new");
    }

    @Test
    void sendsRetainedBeforeLiveWithinReceiveMaximum() throws Exception {
        MqttClient publisher = client("p");
        publishNumbers(publisher, "r/%03d", 30, RETAIN);
        MqttClient client = client("c", RECEIVE_MAXIMUM.of(1));
        client.sendSubscribe(List.of("r/#", "$share/g/s"), 1);
        assertThat(client.next().type()).isEqualTo(Type.SUBACK);
        publishNumbers(client, "r/%03d", 30, 0);
        publishNumbers(publisher, "s", 30, 0);
        for (int i = 0; i < 90; i++) {
            MqttPacket message = client.expect(Type.PUBLISH);
            assertThat(message.isRetained()).isEqualTo(i < 30);
            assertThat(client.ping()).isZero();
            client.sendAck(Type.PUBACK, message.id(), 0);
        }
    }

    @Test
    void ignoresRedundantFlags() throws Exception {
        MqttClient client = socket(MqttClient.V3_1).connect("device", true);
        client.write(HexFormat.of().parseHex("8a06000100017401")); // a resent SUBSCRIBE
        client.expect(Type.SUBACK);
        client.write(HexFormat.of().parseHex("6a020001")); // a resent PUBREL
        client.expect(Type.PUBCOMP);
        client.write(HexFormat.of().parseHex("42020001")); // a PUBACK with QoS 1
        client.publish("t", "m", DUP);
        assertThat(client.receive().text()).isEqualTo("m");
    }

    @ParameterizedTest
    @CsvSource({
        "empty topic, 3003000000, 0x90",
        "wildcard topic, 300400012300, 0x90",
        "invalid UTF-8, 30040001ff00, 0x81",
        "QoS 3, 3606000174000100, 0x81",
        "packet id 0, 3206000174000000, 0x81",
        "truncated topic, 3003000974, 0x81",
        "alias too high, 300700017403230011, 0x94",
        "unknown alias, 3006000003230001, 0x82",
        "repeated property, 30080001740401000100, 0x82",
        "misplaced property, 3006000174020b01, 0x82",
        "empty SUBSCRIBE, 8203000100, 0x82",
        "reserved option, 820700010000017440, 0x81",
        "second CONNECT, 10, 0x82",
        "PINGRESP, d000, 0x82",
        "extended expiry, e00700051100000001, 0x82",
        "five length bytes, 30ffffffff01, 0x81",
        "huge packet, 30ffffff7f, 0x95",
        "huge SUBSCRIBE, 82ffff7f, 0x95"
    })
    void disconnectsAfterInvalidPacket(String name, String hex, int code) throws Exception {
        MqttClient client = client(name);
        client.sendPublish(1, "t", new byte[1], 1 | RETAIN);
        client.write(HexFormat.of().parseHex(hex));
        client.expect(Type.PUBACK);
        assertDisconnected(client, code);
    }

    @Test
    void topicsWithoutSubscribersAreCountedButAreNoLoss() throws Exception {
        var amqp = amqp();
        amqp.confirmSelect();
        amqp.basicPublish("amq.topic", "orders.misspelt", null, new byte[1]);
        amqp.waitForConfirmsOrDie(60_000);
        closeLater(new StompClient(stompPort)).connect("host:" + vhost).call("SEND", "", "destination:/topic/chat");
        MqttClient device = socket(V5).withWill("status", "offline", 1).connect("sensor", true);
        for (int i = 0; i < 20; i++) {
            device.publish("debug/1/rssi", "-61", 1);
        }
        device.sendDisconnect(4);

        await().untilAsserted(() -> {
            assertThat(get("exchanges/@/amq.topic/outcomes").path("unroutable").asInt())
                    .isEqualTo(23);
            String listed = request("POST", "queue-list/diagnoses", "{\"limit\":9,\"vhosts\":[\"" + vhost + "\"]}");
            assertThat(listed).containsOnlyOnce("amq.topic").contains("\"messages\":1,");
        });
        assertThat(get("exchanges/@/amq.topic/discards").findValuesAsString("routing_key"))
                .contains("orders.misspelt", "debug.1.rssi");
    }
}
