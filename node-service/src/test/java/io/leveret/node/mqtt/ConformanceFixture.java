package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A node with default settings, and the steps that the tests of the normative statements share. */
abstract class ConformanceFixture extends MqttFixture {
    static final int MALFORMED = 0x81;
    static final int PROTOCOL_ERROR = 0x82;
    static final int INVALID_TOPIC = 0x90;

    /** An invalid byte, an overlong slash, a surrogate, a truncated character, one above U+10FFFF, and U+0000. */
    static final List<String> INVALID_STRINGS =
            List.of("<61ff>", "<61c0af>", "<61eda080>", "<61e282>", "<f4908080>", "<610062>");

    private static final HexFormat HEX = HexFormat.of();

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of();
    }

    /**
     * Encodes a packet of less than 128 bytes from hex digits, and inserts its length after the first byte. Text in
     * single quotes and digits in angle brackets get a length of two bytes. Properties are in braces, get their length,
     * and are left out before MQTT 5.
     */
    static byte[] packet(int level, String notation) {
        String hex = replace(notation, "'(.*?)'", text -> "<" + HEX.formatHex(text.getBytes(UTF_8)) + ">")
                .replace(" ", "");
        hex = replace(hex, "<(.*?)>", digits -> "00" + withLength(digits));
        hex = replace(hex, "\\{(.*?)}", digits -> level == V5 ? withLength(digits) : "");
        return HEX.parseHex(hex.substring(0, 2) + withLength(hex.substring(2)));
    }

    private static String replace(String text, String regex, UnaryOperator<String> replacement) {
        return Pattern.compile(regex).matcher(text).replaceAll(match -> replacement.apply(match.group(1)));
    }

    private static String withLength(String digits) {
        return HEX.toHexDigits((byte) (digits.length() / 2)) + digits;
    }

    /** Returns the notation of a CONNECT with these flags and this payload. */
    static String connectPacket(int level, String flags, String payload) {
        return "10 'MQTT' 0" + level + " " + flags + " 0000 {} " + payload;
    }

    /** Sends a packet, and asserts that exactly these bytes come back. */
    static void assertExchange(MqttClient client, int level, String request, String... responses) throws IOException {
        client.write(packet(level, request));
        for (String response : responses) {
            byte[] expected = packet(level, response);
            assertThat(client.readBytes(expected.length))
                    .as(request)
                    .asHexString()
                    .isEqualTo(hex(expected));
        }
    }

    private static String hex(byte[] bytes) {
        return HEX.withUpperCase().formatHex(bytes);
    }

    /** Asserts that each packet closes an established connection, in MQTT 5 after a DISCONNECT with the code. */
    void assertCloses(int level, int code, String... packets) throws IOException {
        for (String notation : packets) {
            MqttClient client = clean(level, "");
            client.write(packet(level, notation));
            assertThat(untilClosed(client))
                    .as(notation)
                    .isEqualTo(level == V5 ? List.of("DISCONNECT " + code) : List.of());
        }
    }

    /** Asserts that each first packet closes the connection, in MQTT 5 after a CONNACK with the code. */
    void assertConnectFails(int level, int code, String... packets) throws IOException {
        for (String notation : packets) {
            MqttClient client = socket(level);
            client.write(packet(level, notation));
            assertThat(untilClosed(client))
                    .as(notation)
                    .isEqualTo(level == V5 ? List.of("CONNACK " + code) : List.of());
        }
    }

    /** Returns the type and code of each packet until the connection closes. Stops early at a successful response. */
    static List<String> untilClosed(MqttClient client) throws IOException {
        List<String> packets = new ArrayList<>();
        for (MqttPacket packet = client.next(); packet.type() != Type.CLOSED; packet = client.next()) {
            packets.add(packet.type() + " " + packet.code());
            if (packet.code() == 0 || packet.type() == Type.SUBACK) {
                break;
            }
        }
        return packets;
    }

    MqttClient clean(int level, String id) throws IOException {
        return socket(level).connect(id, true);
    }

    /** Connects with a persistent session, and asserts whether it existed. */
    MqttClient resume(int level, String id, boolean isPresent, MqttProperty.Value... properties) throws IOException {
        MqttClient client = socket(level);
        MqttPacket response = client.tryConnect(
                id,
                false,
                Stream.concat(Stream.of(SESSION_EXPIRY.of(600)), Stream.of(properties))
                        .toArray(MqttProperty.Value[]::new));
        assertThat(response.code()).as("%s", response).isZero();
        assertThat(response.flags()).as("session present").isEqualTo(isPresent ? 1 : 0);
        return client;
    }

    MqttClient subscriber(int level, String filter, int options) throws IOException {
        MqttClient client = clean(level, "");
        assertThat(client.subscribe(filter, options)).isLessThan(0x80);
        return client;
    }

    /** Publishes a marker to a topic that the subscriber receives, and returns the messages that precede it. */
    List<MqttPacket> drain(MqttClient subscriber, String topic) throws IOException {
        client("").publish(topic, "marker", 1);
        List<MqttPacket> messages = new ArrayList<>();
        for (MqttPacket next = subscriber.receive(); !next.text().equals("marker"); next = subscriber.receive()) {
            messages.add(next);
        }
        return messages;
    }

    /** Returns each retained message that a new subscription gets, as its payload and QoS. */
    List<String> retained(int level, String topic) throws IOException {
        MqttClient subscriber = subscriber(level, topic, 2);
        List<MqttPacket> messages = drain(subscriber, topic);
        subscriber.disconnect();
        assertThat(messages).allMatch(MqttPacket::isRetained);
        return messages.stream()
                .map(message -> message.text() + " " + message.qos())
                .toList();
    }

    /** Binds a queue that refuses every message to the topic. */
    void refusePublishes(String topic) throws Exception {
        var amqp = amqp();
        amqp.queueDeclare("full", true, false, false, Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
        amqp.queueBind("full", "amq.topic", topic);
    }

    /** Waits until a message that is published now has expired. Earlier ones with that expiry have then expired too. */
    void awaitMessageExpiry(int seconds) throws Exception {
        var amqp = amqp();
        amqp.queueDeclare("expiring", true, false, false, Map.of());
        amqp.queueBind("expiring", "amq.topic", "expiring");
        client("").publish("expiring", "", 1, MqttProperty.MESSAGE_EXPIRY.of(seconds));
        await().until(() -> amqp.messageCount("expiring") == 0);
    }
}
