package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.model.ShortString;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.node.clients.ClientProtocol;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.function.Supplier;

/**
 * What a connection keeps of its CONNECT, within the node's limits.
 *
 * @param isBridge whether the client has identified itself as a Mosquitto bridge
 * @param canStoreState whether the cluster can keep a session's packet ids between its connections
 * @param expirySeconds 0 if the session ends with the connection
 * @param maxTopicAliases the number of aliases that the node may assign
 */
record ConnectOptions(
        int level,
        boolean isBridge,
        String clientId,
        boolean isCleanStart,
        boolean canStoreState,
        int keepAliveSeconds,
        long expirySeconds,
        int receiveMaximum,
        long maxPacketBytes,
        int maxTopicAliases) {
    static final int MAX_PACKET_ID = 0xffff;

    private static final String QUEUE_PREFIX = MqttQueueNames.SUBSCRIPTION_PREFIX;
    private static final int MAX_CLIENT_ID_BYTES = ShortString.BYTES_MAX - QUEUE_PREFIX.length() - "qos0".length();

    /** @throws MqttException if the CONNECT is invalid */
    static ConnectOptions of(
            MqttConnectMessage connect,
            boolean isBridge,
            MqttConfig config,
            boolean canStoreState,
            Supplier<String> idGenerator) {
        MqttConnectVariableHeader header = connect.variableHeader();
        MqttProperties properties = header.properties();
        boolean isV5 = header.version() == MqttVersion.MQTT_5.protocolLevel();
        String id = connect.payload().clientIdentifier();
        MqttException.check(
                header.isWillFlag()
                        ? header.willQos() <= 2 && connect.payload().willTopic() != null
                        : header.willQos() == 0 && !header.isWillRetain(),
                Reason.MALFORMED_PACKET,
                "the will is invalid");
        MqttException.check(
                header.hasUserName()
                        || !header.hasPassword()
                        || header.version() != MqttVersion.MQTT_3_1_1.protocolLevel(),
                Reason.MALFORMED_PACKET,
                "a password needs a user name");
        MqttException.check(
                !id.isEmpty() || isV5 || header.isCleanSession(),
                Reason.INVALID_CLIENT_ID,
                "a persistent session needs a client id");
        // Queue names lose their line breaks, so two such ids could share a queue.
        MqttException.check(
                id.getBytes(UTF_8).length <= MAX_CLIENT_ID_BYTES && id.indexOf('\n') < 0 && id.indexOf('\r') < 0,
                Reason.INVALID_CLIENT_ID,
                "a client id may have " + MAX_CLIENT_ID_BYTES + " bytes, and no line break");
        MqttException.check(
                Packet.property(properties, MqttProperties.AUTHENTICATION_METHOD) == null,
                Reason.BAD_AUTHENTICATION_METHOD,
                "enhanced authentication is not supported");
        long expiry = Packet.number(
                properties,
                MqttProperties.SESSION_EXPIRY_INTERVAL,
                isV5 || header.isCleanSession() ? 0 : MqttConfig.NEVER_EXPIRES);
        ConnectOptions options = new ConnectOptions(
                header.version(),
                isBridge,
                id.isEmpty() ? idGenerator.get() : id,
                header.isCleanSession(),
                canStoreState,
                header.keepAliveTimeSeconds(),
                Math.min(expiry, config.maxSessionExpirySeconds()),
                (int) Packet.number(properties, MqttProperties.RECEIVE_MAXIMUM, MAX_PACKET_ID),
                maxPacketBytes(connect),
                (int) Math.min(
                        config.maxTopicAliases(), Packet.number(properties, MqttProperties.TOPIC_ALIAS_MAXIMUM, 0)));
        MqttException.check(options.receiveMaximum > 0, Reason.PROTOCOL_ERROR, "the receive maximum must not be 0");
        options.checkPublishQos(header.willQos());
        return options;
    }

    /** Returns the client's maximum packet size, which also applies to the CONNACK that refuses an invalid CONNECT. */
    static long maxPacketBytes(MqttConnectMessage connect) {
        long bytes = Packet.number(
                connect.variableHeader().properties(), MqttProperties.MAXIMUM_PACKET_SIZE, MqttConfig.MAX_PACKET_BYTES);
        MqttException.check(bytes > 0, Reason.PROTOCOL_ERROR, "the maximum packet size must not be 0");
        return bytes;
    }

    boolean isV5() {
        return level == MqttVersion.MQTT_5.protocolLevel();
    }

    boolean isPersistent() {
        return expirySeconds > 0;
    }

    /** QoS 2 needs packet ids that last as long as the session. */
    int maxQos() {
        return isPersistent() && !canStoreState ? 1 : 2;
    }

    /** Enforces the maximum QoS for MQTT 5. Earlier versions cannot learn it. */
    void checkPublishQos(int qos) {
        MqttException.check(
                !isV5() || qos <= maxQos(),
                Reason.QOS_NOT_SUPPORTED,
                "QoS 2 needs a session expiry of 0 until all nodes are upgraded");
    }

    /** Returns the session's queue for the subscriptions with this QoS. */
    String queue(int qos) {
        return MqttQueueNames.subscription(clientId, qos);
    }

    /** Adds the version to the protocol's names, as RabbitMQ shows it. */
    String protocolLabel() {
        return isV5() ? "mqtt50" : level == MqttVersion.MQTT_3_1_1.protocolLevel() ? "mqtt311" : "mqtt310";
    }

    ClientProtocol.DisplayNames displayNames(ClientProtocol.DisplayNames protocol) {
        String version = isV5() ? "5-0" : level == MqttVersion.MQTT_3_1_1.protocolLevel() ? "3-1-1" : "3-1";
        String name = protocol.logName();
        return new ClientProtocol.DisplayNames(
                name,
                name + " " + version,
                "{'" + name + "',{" + version.replace('-', ',') + "}}",
                protocol.metricLabel());
    }
}
