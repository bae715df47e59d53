package io.leveret.node.broker.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The header that marks a message as published with MQTT's QoS 2. */
public final class PublishQosHeader {
    public static final String NAME = "x-mqtt-publish-qos";

    private static final byte[] ENCODED_NAME = NAME.getBytes(StandardCharsets.US_ASCII);

    private PublishQosHeader() {}

    /** Searches the encoded properties for the name, which is cheaper than parsing them. It may match a value. */
    public static boolean mayBePresent(Message message) {
        byte[] header = message.header();
        int length = ENCODED_NAME.length;
        for (int i = 0; i + length <= header.length; i++) {
            if (header[i] == ENCODED_NAME[0] && Arrays.equals(header, i, i + length, ENCODED_NAME, 0, length)) {
                return true;
            }
        }
        return false;
    }
}
