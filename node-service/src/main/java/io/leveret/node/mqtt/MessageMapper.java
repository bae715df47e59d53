package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.ShortString;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.Expiration;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.MessagePropertiesBuilder;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.message.PublishQosHeader;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.runtime.NodeClock;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Maps the flags and properties of a PUBLISH to AMQP properties and back, as RabbitMQ does. Whatever that mapping would lose travels in {@code x-mqtt-} headers. Deterministic. */
final class MessageMapper {
    private static final String PREFIX = "x-mqtt-";
    private static final String QOS = PublishQosHeader.NAME;
    private static final String RETAIN = PREFIX + "retain";
    private static final String PAYLOAD_FORMAT = PREFIX + "payload-format";
    private static final String CONTENT_TYPE = PREFIX + "content-type";
    private static final String RESPONSE_TOPIC = PREFIX + "response-topic";
    /** The seconds by which the message expiry exceeds the longest expiration. */
    private static final String EXCESS_EXPIRY = PREFIX + "excess-expiry";
    /** All user properties as alternating names and values, if headers cannot represent them. */
    private static final String USER_PROPERTIES = PREFIX + "user-properties";

    private static final String REPLY_TO_TOPIC = "x-reply-to-topic";
    private static final String CORRELATION_ID = "x-correlation-id";
    private static final Set<String> RESERVED = Set.of(REPLY_TO_TOPIC, CORRELATION_ID, CcHeaders.CC, CcHeaders.BCC);

    private static final int MAX_STRING_BYTES = 0xffff;
    /** The longest expiration that a queue accepts. */
    private static final long MAX_EXPIRY_SECONDS = TimeUnit.DAYS.toSeconds(3_650);

    /** The encoded properties of the messages without MQTT 5 properties, indexed by 2 * QoS + retain. */
    private static final byte[][] PLAIN_HEADERS = IntStream.range(0, 6)
            .mapToObj(index -> encode(MessageProperties.builder(), new LinkedHashMap<>(), index / 2, index % 2 == 1))
            .toArray(byte[][]::new);

    private MessageMapper() {}

    static String routingKey(String topic, MqttConfig config) {
        String error = config.topics().validateTopic(topic);
        if (error != null) {
            throw new MqttException(Reason.INVALID_TOPIC, error + ": '" + topic + "'");
        }
        return config.topics().toRoutingKey(topic);
    }

    /** @param clock null for a will, whose expiry starts only when it is published */
    static byte[] toHeader(
            int qos, boolean isRetained, MqttProperties properties, MqttConfig config, @Nullable NodeClock clock) {
        if (properties.isEmpty() && Packet.property(properties, MqttProperties.USER_PROPERTY) == null) {
            return PLAIN_HEADERS[2 * qos + (isRetained ? 1 : 0)];
        }
        MessagePropertiesBuilder builder = MessageProperties.builder();
        Map<String, Object> headers = toHeaders(properties);
        if (Packet.property(properties, MqttProperties.PAYLOAD_FORMAT_INDICATOR) instanceof Integer format) {
            headers.put(PAYLOAD_FORMAT, format);
        }
        if (Packet.property(properties, MqttProperties.CONTENT_TYPE) instanceof String type) {
            if (ShortString.fits(type)) {
                builder.text(Property.CONTENT_TYPE, type);
            } else {
                headers.put(CONTENT_TYPE, type);
            }
        }
        if (Packet.property(properties, MqttProperties.RESPONSE_TOPIC) instanceof String topic) {
            String key = routingKey(topic, config);
            headers.put(REPLY_TO_TOPIC, key);
            if (!config.topics().toTopic(key).equals(topic)) {
                headers.put(RESPONSE_TOPIC, topic);
            }
        }
        if (Packet.property(properties, MqttProperties.CORRELATION_DATA) instanceof byte[] data) {
            String text = LosslessUtf8.decode(data);
            if (data.length <= ShortString.BYTES_MAX && isMqttString(text)) {
                builder.text(Property.CORRELATION_ID, text);
            } else {
                headers.put(CORRELATION_ID, text);
            }
        }
        long expirySeconds = Packet.number(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, -1);
        if (expirySeconds > MAX_EXPIRY_SECONDS) {
            headers.put(EXCESS_EXPIRY, expirySeconds - MAX_EXPIRY_SECONDS);
        }
        if (expirySeconds >= 0) {
            builder.expiration(String.valueOf(Math.min(expirySeconds, MAX_EXPIRY_SECONDS) * 1_000))
                    .timestamp(clock == null ? null : clock.currentTimeMillis() / 1_000);
        }
        byte[] header = encode(builder, headers, qos, isRetained);
        MqttException.check(
                header.length <= PacketDecoder.MAX_HEAD_BYTES,
                Reason.PACKET_TOO_LARGE,
                "the properties of a message may take " + PacketDecoder.MAX_HEAD_BYTES + " bytes as AMQP headers");
        return header;
    }

    private static Map<String, Object> toHeaders(MqttProperties properties) {
        Map<String, Object> headers = new LinkedHashMap<>();
        List<String> all = new ArrayList<>();
        for (MqttProperties.MqttProperty<?> property : properties.getProperties(MqttProperties.USER_PROPERTY)) {
            MqttProperties.StringPair pair = (MqttProperties.StringPair) property.value();
            all.add(pair.key);
            all.add(pair.value);
            if (ShortString.fits(pair.key) && !isReserved(pair.key)) {
                headers.putIfAbsent(pair.key, pair.value);
            }
        }
        if (2 * headers.size() < all.size()) {
            headers.put(USER_PROPERTIES, all);
        }
        return headers;
    }

    private static boolean isReserved(String header) {
        return header.startsWith(PREFIX) || RESERVED.contains(header);
    }

    private static byte[] encode(
            MessagePropertiesBuilder builder, Map<String, Object> headers, int qos, boolean isRetained) {
        if (qos == 2) {
            headers.put(QOS, qos);
        }
        if (isRetained) {
            headers.put(RETAIN, true);
        }
        return builder.deliveryMode(qos == 0 ? 1 : 2)
                .headers(headers.isEmpty() ? null : headers)
                .toBytes();
    }

    private static int plainIndex(Message message) {
        for (int i = 0; i < PLAIN_HEADERS.length; i++) {
            if (Arrays.equals(PLAIN_HEADERS[i], message.header())) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the lower of the message's QoS and the given one. */
    static int qos(Message message, int maxQos) {
        int index = maxQos == 0 ? 0 : plainIndex(message);
        if (index >= 0) {
            return Math.min(maxQos, index / 2);
        }
        MessageProperties properties = MessageProperties.of(message);
        if (properties.deliveryMode() != 2) {
            return 0;
        }
        return maxQos == 2 && properties.headers().get(QOS) instanceof Number qos && qos.intValue() == 2 ? 2 : 1;
    }

    static boolean isRetained(Message message) {
        int index = plainIndex(message);
        return index >= 0
                ? index % 2 == 1
                : Boolean.TRUE.equals(MessageProperties.of(message).headers().get(RETAIN));
    }

    /**
     * Encodes the MQTT 5 properties of a message. Omits the values that MQTT cannot represent.
     *
     * @param expiresAtMillis null to derive the remaining lifetime from the message's timestamp
     */
    static PacketBuilder toProperties(
            Message message, @Nullable Long expiresAtMillis, MqttConfig config, NodeClock clock) {
        PacketBuilder out = new PacketBuilder();
        if (plainIndex(message) >= 0) {
            return out;
        }
        MessageProperties properties = MessageProperties.of(message);
        Map<String, @Nullable Object> headers = properties.headers();
        if (headers.get(PAYLOAD_FORMAT) instanceof Number format) {
            out.putByte(MqttProperties.PAYLOAD_FORMAT_INDICATOR).putByte(format.intValue() == 1 ? 1 : 0);
        }
        if (headers.getOrDefault(CONTENT_TYPE, properties.text(Property.CONTENT_TYPE)) instanceof String type
                && isMqttString(type)) {
            out.putByte(MqttProperties.CONTENT_TYPE).putString(type);
        }
        if (headers.get(REPLY_TO_TOPIC) instanceof String key
                && headers.getOrDefault(RESPONSE_TOPIC, config.topics().toTopic(key)) instanceof String topic
                && TopicMapping.validateName(topic) == null) {
            out.putByte(MqttProperties.RESPONSE_TOPIC).putString(topic);
        }
        Object correlation = properties.has(Property.CORRELATION_ID)
                ? properties.bytes(Property.CORRELATION_ID)
                : headers.get(CORRELATION_ID);
        if ((correlation instanceof String text ? text.getBytes(UTF_8) : correlation) instanceof byte[] data
                && data.length <= MAX_STRING_BYTES) {
            out.putByte(MqttProperties.CORRELATION_DATA).putBinary(data);
        }
        long ttlMillis = Expiration.millis(properties);
        if (ttlMillis != Long.MAX_VALUE) {
            long seconds = remainingSeconds(
                    ttlMillis / 1_000, properties.timestamp(), expiresAtMillis, clock.currentTimeMillis() / 1_000);
            long excess = headers.get(EXCESS_EXPIRY) instanceof Number value ? value.longValue() : 0;
            out.putByte(MqttProperties.PUBLICATION_EXPIRY_INTERVAL).putInt(seconds + excess);
        }
        if (headers.get(USER_PROPERTIES) instanceof List<?> all) {
            for (int i = 0; i + 1 < all.size(); i += 2) {
                putUserProperty(out, String.valueOf(all.get(i)), all.get(i + 1));
            }
        } else {
            headers.forEach((name, value) -> {
                if (!isReserved(name)) {
                    putUserProperty(out, name, value);
                }
            });
        }
        return out;
    }

    private static long remainingSeconds(long ttl, @Nullable Long timestamp, @Nullable Long expiresAtMillis, long now) {
        long end = expiresAtMillis != null ? expiresAtMillis / 1_000 : (timestamp == null ? now : timestamp) + ttl;
        return Math.min(ttl, Math.max(1, end - now));
    }

    private static void putUserProperty(PacketBuilder out, String name, @Nullable Object value) {
        if (value instanceof List || value instanceof Map || value instanceof byte[]) {
            return;
        }
        String text = value instanceof Date time
                ? String.valueOf(time.toInstant().getEpochSecond())
                : Objects.toString(value, "");
        if (isMqttString(name) && isMqttString(text)) {
            out.putByte(MqttProperties.USER_PROPERTY).putString(name).putString(text);
        }
    }

    private static boolean isMqttString(String text) {
        return text.indexOf(0) < 0
                && !LosslessUtf8.isBinary(text)
                && (ShortString.fits(text) || text.getBytes(UTF_8).length <= MAX_STRING_BYTES);
    }
}
