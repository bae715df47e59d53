package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.DUP;
import static io.leveret.testing.MqttClient.NO_RETAINED;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.RETAINED_IF_NEW;
import static io.leveret.testing.MqttClient.RETAIN_AS_PUBLISHED;
import static io.leveret.testing.MqttProperty.CONTENT_TYPE;
import static io.leveret.testing.MqttProperty.CORRELATION_DATA;
import static io.leveret.testing.MqttProperty.MAXIMUM_PACKET_SIZE;
import static io.leveret.testing.MqttProperty.MESSAGE_EXPIRY;
import static io.leveret.testing.MqttProperty.PAYLOAD_FORMAT;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.REQUEST_PROBLEM_INFORMATION;
import static io.leveret.testing.MqttProperty.RESPONSE_TOPIC;
import static io.leveret.testing.MqttProperty.SUBSCRIPTION_ID;
import static io.leveret.testing.MqttProperty.TOPIC_ALIAS;
import static io.leveret.testing.MqttProperty.TOPIC_ALIAS_MAXIMUM;
import static io.leveret.testing.MqttProperty.USER_PROPERTY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import io.leveret.testing.MqttProperty;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** PUBLISH and its acknowledgements, with retained messages, properties and flow control. */
class MqttPublishConformanceTest extends ConformanceFixture {
    @Conforms(v3 = "3.3.1-2 3.3.1-3", v5 = "3.3.1-2 3.3.1-3")
    void doesNotPropagateDupFlag(int level) throws Exception {
        MqttClient client = subscriber(level, "t", 2);
        for (int qos = 0; qos <= 2; qos++) {
            client.publish("t", "", qos | DUP);
            assertThat(client.receive().flags()).isEqualTo(qos << 1);
        }
    }

    @Conforms(v3 = "3.3.1-4", v5 = "3.3.1-4")
    void refusesQos3(int level) throws Exception {
        assertCloses(level, MALFORMED, "36 't' 0001 {}");
    }

    @Conforms(v3 = "3.3.2-2 4.7.1-1 4.7.3-1", v5 = "3.3.2-2 4.7.0-1 4.7.3-1")
    void refusesWildcardsAndEmptyTopic(int level) throws Exception {
        for (String topic : List.of("'a/+'", "'#'", "'a+b'", "''")) {
            assertCloses(level, INVALID_TOPIC, "32 " + topic + " 0001 {}");
            MqttClient client = socket(level);
            client.write(packet(level, connectPacket(level, "06", "'c' {} " + topic + " 'will'")));
            assertThat(untilClosed(client)).as(topic).doesNotContain("CONNACK 0");
        }
    }

    @Conforms(v5 = "3.3.2-14")
    void refusesWildcardsInResponseTopic(int level) throws Exception {
        assertCloses(level, INVALID_TOPIC, "32 't' 0001 {08 'a/+'}", "32 't' 0001 {08 '#'}");
    }

    @Conforms(v3 = "3.3.5-2")
    void closesAfterUnauthorizedPublish(int level) throws Exception {
        request("PUT", "permissions/@/guest", "{'configure':'.*','write':'^$','read':'.*'}");
        assertCloses(level, 0, "32 't' 0001");
    }

    @Conforms(v3 = "4.8.0-2")
    void closesAfterPublishThatCannotBeStored(int level) throws Exception {
        refusePublishes("t");
        assertCloses(level, 0, "32 't' 0001", "34 't' 0001");
    }

    @Conforms(v3 = "3.3.1-5 3.3.1-6 3.3.1-7 3.3.1-8 3.3.1-12 3.1.2-7", v5 = "3.3.1-5 3.3.1-8 3.3.1-9")
    void keepsLastRetainedMessageWithItsQos(int level) throws Exception {
        for (int qos = 2; qos >= 0; qos--) {
            MqttClient publisher = subscriber(level, "sync", 1);
            publisher.publish("t", "last" + qos, qos | RETAIN);
            publisher.publish("t", "live", 1);
            publisher.disconnect();
            assertThat(retained(level, "t")).containsExactly("last" + qos + " " + qos);
        }
    }

    @Conforms(v3 = "3.3.1-9 3.3.1-10 3.3.1-11", v5 = "3.3.1-6 3.3.1-7 3.3.1-12")
    void forwardsEmptyRetainedMessageAndDeletesPreviousOne(int level) throws Exception {
        MqttClient client = subscriber(level, "t", 1);
        for (String payload : List.of("kept", "")) {
            client.publish("t", payload, 1 | RETAIN);
            assertThat(client.receive())
                    .extracting(MqttPacket::text, MqttPacket::isRetained)
                    .containsExactly(payload, false);
        }
        assertThat(retained(level, "t")).isEmpty();
    }

    @Conforms(v5 = "3.3.1-9 3.3.1-10 3.3.1-11")
    void observesRetainHandling(int level) throws Exception {
        MqttClient client = client("c");
        client.publish("r/1", "kept", 1 | RETAIN);
        List<Integer> counts = new ArrayList<>();
        for (int option : List.of(RETAINED_IF_NEW, RETAINED_IF_NEW, 0, NO_RETAINED)) {
            client.subscribe("r/+", 1 | option);
            counts.add(drain(client, "r/2").size());
        }
        assertThat(counts).containsExactly(1, 0, 1, 0);
        assertThat(drain(subscriber("r/#", 1 | NO_RETAINED), "r/2")).isEmpty();
    }

    @Conforms(v5 = "3.3.1-13")
    void keepsRetainFlagOnRequest(int level) throws Exception {
        MqttClient client = subscriber(level, "t", 1 | RETAIN_AS_PUBLISHED);
        client.publish("t", "a", 1 | RETAIN);
        client.publish("t", "b", 1);
        assertThat(drain(client, "t")).map(MqttPacket::isRetained).containsExactly(true, false);
    }

    @Conforms(v5 = "3.3.2-4 3.3.2-15 3.3.2-16 3.3.2-17 3.3.2-18 3.3.2-20")
    void forwardsPropertiesUnaltered(int level) throws Exception {
        MqttClient client = client("c");
        for (List<MqttProperty.Value> properties : List.of(
                List.of(PAYLOAD_FORMAT.of(1), CONTENT_TYPE.of("é"), RESPONSE_TOPIC.of("a/b"), CORRELATION_DATA.of(7)),
                List.of(PAYLOAD_FORMAT.of(0), CONTENT_TYPE.of(""), RESPONSE_TOPIC.of("a.*"), CORRELATION_DATA.of("")),
                List.of(CONTENT_TYPE.of("t".repeat(300)), CORRELATION_DATA.of("\0\377".repeat(200))),
                List.of(USER_PROPERTY.of("z=1"), USER_PROPERTY.of("a="), USER_PROPERTY.of("=3")),
                List.of(USER_PROPERTY.of("z=1"), USER_PROPERTY.of("a=2"), USER_PROPERTY.of("z=1")),
                List.of(
                        USER_PROPERTY.of("BCC=t"),
                        USER_PROPERTY.of("x-mqtt-retain=1"),
                        USER_PROPERTY.of("x-death=")))) {
            client.subscribe("t", 1 | NO_RETAINED);
            client.publish("t", "m", 1 | RETAIN, properties.toArray(MqttProperty.Value[]::new));
            assertThat(client.receive().properties()).as("live").isEqualTo(properties);
            client.subscribe("t", 1);
            assertThat(client.receive().properties()).as("retained").isEqualTo(properties);
        }
    }

    @Conforms(v5 = "3.3.2-5 3.3.2-6")
    void expiresWaitingMessages(int level) throws Exception {
        MqttClient offline = resume(level, "c", false);
        offline.subscribe("t/+", 1);
        offline.disconnect();
        MqttClient publisher = client("p");
        publisher.publish("t/1", "long", 1 | RETAIN, MESSAGE_EXPIRY.of(600));
        publisher.publish("t/2", "short", 1 | RETAIN, MESSAGE_EXPIRY.of(1));
        awaitMessageExpiry(1);
        for (MqttClient client : List.of(subscriber("t/+", 1), resume(level, "c", true))) {
            assertThat(drain(client, "t/3")).singleElement().satisfies(message -> {
                assertThat(message.text()).isEqualTo("long");
                assertThat(message.property(MESSAGE_EXPIRY)).asInt().isBetween(540, 599);
            });
        }
    }

    @Conforms(v5 = "3.3.2-6")
    void keepsLongestMessageExpiry(int level) throws Exception {
        MqttClient client = subscriber(level, "t", 1);
        client.publish("t", "m", 1 | RETAIN, MESSAGE_EXPIRY.of(0xffff_ffffL));
        for (MqttPacket message : List.of(client.receive(), subscriber("t", 1).receive())) {
            assertThat(message.property(MESSAGE_EXPIRY)).asLong().isBetween(0xffff_ff00L, 0xffff_ffffL);
        }
    }

    @Conforms(v5 = "3.3.2-7 3.3.2-8 3.3.2-9 3.3.2-12")
    void acceptsAdvertisedTopicAliasesForOneConnection(int level) throws Exception {
        MqttClient subscriber = subscriber(level, "+", 1);
        MqttClient client = socket(level);
        int maximum = Integer.parseInt(client.tryConnect("c", true).property(TOPIC_ALIAS_MAXIMUM));
        assertThat(maximum).isPositive();
        for (int i = 0; i < 2 * maximum; i++) {
            client.publish(i < maximum ? "t" + i : "", "", 1, TOPIC_ALIAS.of(1 + i % maximum));
            assertThat(subscriber.receive().topic()).isEqualTo("t" + i % maximum);
        }
        MqttClient next = socket(level).connect("c", false);
        next.sendPublish(1, "", new byte[0], 1, TOPIC_ALIAS.of(1));
        assertDisconnected(next, PROTOCOL_ERROR);
        String tooHigh = HexFormat.of().toHexDigits((short) (maximum + 1));
        assertCloses(level, 0x94, "32 't' 0001 {23 0000}", "32 't' 0001 {23 " + tooHigh + "}");
    }

    @Conforms(v5 = "3.1.2-26 3.1.2-27 3.3.2-8 3.3.2-11")
    void assignsTopicAliasesWithinClientsMaximum(int level) throws Exception {
        MqttClient two = client("two", TOPIC_ALIAS_MAXIMUM.of(2));
        List<MqttClient> without = List.of(client("zero", TOPIC_ALIAS_MAXIMUM.of(0)), client("absent"));
        for (MqttClient client : List.of(two, without.get(0), without.get(1))) {
            client.subscribe("+", 1);
        }
        publishNumbers(client("p"), "t%03d", 4, 0);
        assertThat(drain(two, "t"))
                .map(message -> message.property(TOPIC_ALIAS))
                .containsExactly("1", "2", "", "");
        for (MqttClient client : without) {
            assertThat(drain(client, "t"))
                    .hasSize(4)
                    .allMatch(message -> message.properties().isEmpty());
        }
    }

    @Conforms(v3 = "3.3.5-1", v5 = "3.3.4-2")
    void deliversWithHighestQosOfOverlappingSubscriptions(int level) throws Exception {
        MqttClient client = subscriber(level, "a/#", 1);
        client.subscribe("a/+", 2);
        client.subscribe("+/b", 0);
        client("p").publish("a/b", "", 2);
        assertThat(drain(client, "a/c")).map(MqttPacket::qos).contains(2);
    }

    @Conforms(v5 = "3.3.4-3 3.3.4-4")
    void sendsIdentifiersOfAllMatchingSubscriptionsInOneCopy(int level) throws Exception {
        MqttClient client = subscriber(level, "#", 1);
        client.subscribe("a/+", 1, SUBSCRIPTION_ID.of(1));
        client.subscribe("+/b", 2, SUBSCRIPTION_ID.of(268_435_455));
        client.subscribe("other", 1, SUBSCRIPTION_ID.of(3));
        client.publish("a/b", "", 1);
        assertThat(drain(client, "t"))
                .singleElement()
                .satisfies(message -> assertThat(message.properties())
                        .containsExactlyInAnyOrder(SUBSCRIPTION_ID.of(1), SUBSCRIPTION_ID.of(268_435_455)));
    }

    @Conforms(v5 = "3.3.4-5")
    void sendsIdentifierOfItsSubscriptionInEachCopy(int level) throws Exception {
        MqttClient client = client("c");
        client.subscribe("a/+", 0, SUBSCRIPTION_ID.of(10));
        client.subscribe("+/b", 1, SUBSCRIPTION_ID.of(11));
        client.publish("a/b", "", 1);
        assertThat(List.of(client.receive(), client.receive()))
                .map(message -> message.qos() + " " + message.properties())
                .containsExactlyInAnyOrder("0 [SUBSCRIPTION_ID:10]", "1 [SUBSCRIPTION_ID:11]");
    }

    @Conforms(v5 = "3.3.4-9 3.3.4-10 4.9.0-1 4.9.0-2 4.9.0-3")
    void observesReceiveMaximumAndKeepsResponding(int level) throws Exception {
        MqttClient publisher = subscriber(level, "up", 0);
        publisher.publish("t", "retained", 2 | RETAIN);
        MqttClient client = client("c", RECEIVE_MAXIMUM.of(2));
        client.subscribe("t", 2);
        client.subscribe("$share/g/s", 1);
        publisher.publish("s", "shared", 1);
        MqttPacket retained = client.expect(Type.PUBLISH);
        MqttPacket shared = client.expect(Type.PUBLISH);
        publishNumbers(publisher, "t", 2, 0);

        client.sendAck(Type.PUBREC, retained.id(), 0);
        client.expect(Type.PUBREL);
        assertThat(client.publish("up", "", 2)).isZero();
        assertThat(client.subscribe("other", 1)).isOne();
        assertThat(client.unsubscribe("other")).isZero();
        assertThat(client.ping()).isZero();
        client.sendAck(Type.PUBCOMP, retained.id(), 0);
        assertThat(client.expect(Type.PUBLISH).text()).isEqualTo("0");
        assertThat(client.ping()).isZero();
        client.sendAck(Type.PUBACK, shared.id(), 0x80);
        assertThat(client.expect(Type.PUBLISH).text()).isEqualTo("1");
    }

    @Conforms(v5 = "3.1.2-24 3.1.2-25")
    void skipsMessagesThatExceedMaximumPacketSize(int level) throws Exception {
        MqttClient publisher = client("p");
        String fitting = "x".repeat(32);
        publisher.publish("t", fitting + "x", 1 | RETAIN);
        MqttClient client = resume(level, "c", false, MAXIMUM_PACKET_SIZE.of(40), RECEIVE_MAXIMUM.of(1));
        client.subscribe("t", 2);
        publisher.publish("t", fitting + "x", 1);
        publisher.publish("t", fitting + "x", 2);
        publisher.publish("t", fitting, 1);
        assertThat(drain(client, "t")).map(MqttPacket::text).containsExactly(fitting);
        client.disconnect();
        assertThat(drain(resume(level, "c", true), "t")).isEmpty();
    }

    /** No acknowledgement has a reason string or a user property, so none can exceed a maximum packet size. */
    @Conforms(
            v5 = "3.1.2-29 3.4.2-1 3.4.2-2 3.4.2-3 3.5.2-1 3.5.2-2 3.5.2-3 3.6.2-1 3.6.2-2 3.6.2-3 3.7.2-1 3.7.2-2"
                    + " 3.7.2-3 3.9.2-1 3.9.2-2 3.11.2-1 3.11.2-2")
    void reportsErrorsInAcknowledgementsWithoutProperties(int level) throws Exception {
        refusePublishes("full");
        for (var option : List.of(REQUEST_PROBLEM_INFORMATION.of(0), MAXIMUM_PACKET_SIZE.of(20))) {
            MqttClient client = client("c", option);
            assertExchange(client, level, "32 'nobody' 0001 {26 'k' 'v'}", "40 0001 10");
            assertExchange(client, level, "32 'full' 0002 {}", "40 0002 83");
            assertExchange(client, level, "34 'nobody' 0003 {}", "50 0003 10");
            assertExchange(client, level, "34 'full' 0004 {}", "50 0004 83");
            assertExchange(client, level, "62 0005 00 {1f 'why' 26 'k' 'v'}", "70 0005 92");
            assertExchange(client, level, "82 0006 {26 'k' 'v'} '#/' 00 't' 02", "90 0006 {} 8f 02");
            client("p").publish("t", "", 2);
            String id = HexFormat.of()
                    .toHexDigits((short) client.expect(Type.PUBLISH).id());
            assertExchange(client, level, "50 " + id + " 10 {1f 'why'}", "62" + id);
            assertExchange(client, level, "a2 0007 {26 'k' 'v'} '#/' 'none'", "b0 0007 {} 8f 11");
        }
    }
}
