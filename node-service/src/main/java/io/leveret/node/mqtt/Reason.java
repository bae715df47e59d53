package io.leveret.node.mqtt;

/** Why a request fails or a connection ends, with the codes that report it. CONNACK and DISCONNECT allow different codes. */
enum Reason {
    UNSPECIFIED(0x80, 0x80, 3),
    MALFORMED_PACKET(0x81, 0x81, 0),
    PROTOCOL_ERROR(0x82, 0x82, 0),
    REFUSED(0x83, 0x83, 3),
    UNSUPPORTED_VERSION(0x82, 0x84, 1),
    INVALID_CLIENT_ID(0x82, 0x85, 2),
    BAD_CREDENTIALS(0x87, 0x86, 4),
    NOT_AUTHORIZED(0x87, 0x87, 5),
    UNAVAILABLE(0x89, 0x88, 3),
    SHUTTING_DOWN(0x8b, 0x88, 3),
    BAD_AUTHENTICATION_METHOD(0x82, 0x8c, 4),
    KEEP_ALIVE_TIMEOUT(0x8d, 0x80, 0),
    TAKEN_OVER(0x8e, 0x88, 3),
    INVALID_FILTER(0x8f, 0x80, 0),
    INVALID_TOPIC(0x90, 0x90, 0),
    INVALID_TOPIC_ALIAS(0x94, 0x82, 0),
    PACKET_TOO_LARGE(0x95, 0x95, 0),
    QUOTA_EXCEEDED(0x97, 0x97, 5),
    ADMINISTRATIVE_ACTION(0x98, 0x88, 3),
    QOS_NOT_SUPPORTED(0x9b, 0x9b, 0),
    TOKEN_EXPIRED(0xa0, 0x87, 5);

    /** The MQTT 5 code in every packet except CONNACK. */
    final int code;

    final int connAckCode;
    /** The CONNACK code before MQTT 5, or 0 if the connection closes without a CONNACK. */
    final int legacyConnAckCode;

    Reason(int code, int connAckCode, int legacyConnAckCode) {
        this.code = code;
        this.connAckCode = connAckCode;
        this.legacyConnAckCode = legacyConnAckCode;
    }
}
