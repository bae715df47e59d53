package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The encoding of packets: chapters 1 and 2 of the standards, and the rules for malformed packets. */
class MqttFormatConformanceTest extends ConformanceFixture {
    @Conforms(
            v3 = "1.5.3-1 1.5.3-2 3.3.2-1 3.8.3-1 3.10.3-1 4.7.3-2",
            v5 = "1.5.4-1 1.5.4-2 3.3.2-1 3.8.3-1 3.10.3-1 4.7.3-2")
    void refusesInvalidUtf8InTopicsAndFilters(int level) throws Exception {
        for (String text : INVALID_STRINGS) {
            assertCloses(
                    level, MALFORMED, "32 " + text + " 0001 {}", "82 0001 {} " + text + " 00", "a2 0001 {} " + text);
        }
    }

    @Conforms(v3 = "3.1.3-4 3.1.3-10 3.1.3-11", v5 = "3.1.3-4 3.1.3-11 3.1.3-12")
    void refusesInvalidUtf8InConnect(int level) throws Exception {
        for (String text : INVALID_STRINGS) {
            assertConnectFails(
                    level,
                    MALFORMED,
                    connectPacket(level, "02", text),
                    connectPacket(level, "06", "'c' {} " + text + " 'will'"),
                    connectPacket(level, "c2", "'c' " + text + " 'guest'"));
        }
    }

    @Conforms(v5 = "1.5.7-1 3.3.2-13 3.3.2-19")
    void refusesInvalidUtf8InProperties(int level) throws Exception {
        for (String text : INVALID_STRINGS) {
            for (String property : List.of("26 " + text + " 'v'", "26 'k' " + text, "08 " + text, "03 " + text)) {
                assertCloses(level, MALFORMED, "32 't' 0001 {" + property + "}");
            }
        }
    }

    @Conforms(v3 = "1.5.3-3", v5 = "1.5.4-3")
    void keepsByteOrderMark(int level) throws Exception {
        MqttClient client = subscriber(level, "\ufefft", 1);
        client.publish("t", "without", 1);
        client.publish("\ufefft", "with", 1);
        assertThat(client.receive())
                .extracting(MqttPacket::topic, MqttPacket::text)
                .containsExactly("\ufefft", "with");
    }

    @Conforms(v5 = "1.5.5-1")
    void encodesLengthsInFewestBytes(int level) throws Exception {
        MqttClient subscriber = subscriber(level, "t", 0);
        MqttClient publisher = client("p");
        Map<Integer, String> encodings = Map.of(
                127, "7f", 128, "8001", 16_383, "ff7f", 16_384, "808001", 2_097_151, "ffff7f", 2_097_152, "80808001");
        for (var entry : encodings.entrySet()) {
            publisher.publish("t", "x".repeat(entry.getKey() - 4), 0);
            byte[] head = HexFormat.of().parseHex("30" + entry.getValue() + "00017400");
            assertThat(subscriber.readBytes(head.length)).isEqualTo(head);
            subscriber.readBytes(entry.getKey() - 4);
        }
    }

    /** Every response has its reserved flags, the id of its request, a valid code, and no optional property. */
    @Conforms(
            v3 = "2.2.2-1 2.3.1-5 2.3.1-6 2.3.1-7 3.3.4-1 3.8.4-1 3.8.4-2 3.10.4-4 3.12.4-1 4.3.1-1",
            v5 = "2.1.3-1 2.2.1-2 2.2.1-5 2.2.1-6 2.2.2-1 3.3.4-1 3.8.4-1 3.8.4-2 3.10.4-4 3.12.4-1 4.3.1-1")
    void encodesEachResponseExactly(int level) throws Exception {
        MqttClient client = clean(level, "c");
        MqttClient other = subscriber(level, "up", 2);
        assertExchange(client, level, "82 1234 {} 't' 02", "90 1234 {} 02");
        assertExchange(client, level, "30 't' {} aa", "30 't' {} aa");
        assertExchange(client, level, "32 'up' 2345 {}", "40 2345");
        assertExchange(client, level, "34 'up' ffff {}", "50 ffff");
        assertExchange(client, level, "62 ffff", "70 ffff");
        other.publish("t", "", 2);
        String id =
                HexFormat.of().toHexDigits((short) client.expect(Type.PUBLISH).id());
        assertExchange(client, level, "50" + id, "62" + id);
        assertExchange(client, level, "70" + id);
        assertExchange(client, level, "a2 4567 {} 't'", level == V5 ? "b0 4567 {} 00" : "b0 4567");
        assertExchange(client, level, "c0", "d0");
    }

    @Conforms(v3 = "2.2.2-2 3.6.1-1 3.8.1-1 3.10.1-1 3.14.1-1", v5 = "3.6.1-1 3.8.1-1 3.10.1-1 3.14.1-1 3.15.1-1")
    void refusesReservedFlags(int level) throws Exception {
        for (String flags : List.of("0", "3", "4", "6")) {
            assertCloses(
                    level,
                    MALFORMED,
                    "6" + flags + " 0001",
                    "8" + flags + " 0001 {} 't' 00",
                    "a" + flags + " 0001 {} 't'");
        }
        assertCloses(level, MALFORMED, "c1", "c2", "c4", "e1", "e2", "e4", "f1", "f2", "f4");
        assertConnectFails(level, MALFORMED, "12 'MQTT' 0" + level + " 02 0000 {} 'c'");
    }

    /** These are deviations, because RabbitMQ and earlier releases accept them. */
    @ParameterizedTest
    @ValueSource(ints = {V3_1_1, V5})
    void toleratesHarmlessErrors(int level) throws Exception {
        MqttClient client = clean(level, "c");
        assertExchange(client, level, "8a 0001 {} 't' 00", "90 0001 {} 00");
        assertExchange(client, level, "4f 0009");
        assertExchange(client, level, "72 0009");
        assertExchange(client, level, "c8", "d0");
        client.write(HexFormat.of().parseHex("c08000"));
        client.expect(Type.PINGRESP);
    }

    @Conforms(v3 = "2.3.1-1", v5 = "2.2.1-3")
    void refusesPacketIdZero(int level) throws Exception {
        assertCloses(level, MALFORMED, "32 't' 0000 {}", "34 't' 0000 {}", "82 0000 {} 't' 00", "a2 0000 {} 't'");
    }

    @Conforms(v3 = "4.8.0-1", v5 = "4.13.1-1 4.13.2-1 3.14.4-1 3.14.4-2")
    void closesAfterMalformedOrUnexpectedPacket(int level) throws Exception {
        assertCloses(level, MALFORMED, "00", "30", "30 0009 74", "32 't'", "40 00", "62", "82 0001 {} 't'", "c0 00");
        assertCloses(level, PROTOCOL_ERROR, "20 0000 {}", "d0");
        for (String response : List.of("90 0001 {} 00", "b0 0001 {}")) {
            MqttClient client = clean(level, "");
            client.write(packet(level, response));
            assertThat(untilClosed(client)).as(response).allMatch(text -> text.matches("DISCONNECT (129|130)"));
        }
    }

    @Conforms(v5 = "3.3.4-6 4.13.1-1")
    void refusesRepeatedMisplacedOrInvalidProperties(int level) throws Exception {
        assertCloses(
                level,
                PROTOCOL_ERROR,
                "32 't' 0001 {0b 01}",
                "32 't' 0001 {01 00 01 00}",
                "32 't' 0001 {01 02}",
                "32 't' 0001 {11 00000001}",
                "40 0001 00 {1f 'a' 1f 'b'}",
                "62 0001 00 {23 0001}",
                "82 0001 {0b 00} 't' 00",
                "82 0001 {0b 01 0b 02} 't' 00",
                "a2 0001 {0b 01} 't'",
                "e0 00 {11 00000001}");
        assertCloses(level, MALFORMED, "32 't' 0001 {7f 00}", "32 't' 0001 {02 00}", "32 't' 0001 05 0100");
        for (String property : List.of("21 0000", "27 00000000", "17 02", "19 02", "23 0001", "22 0001 22 0001")) {
            assertConnectFails(level, PROTOCOL_ERROR, "10 'MQTT' 05 02 0000 {" + property + "} 'c'");
        }
    }
}
