package io.leveret.node.mqtt;

import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.clients.Passcode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT settings, for all transports.
 *
 * @param anonymousLogin used for a CONNECT without credentials; null if that is refused
 * @param maxSessionExpirySeconds at most {@link #NEVER_EXPIRES}
 * @param maxResumableTopicAliases the number offered to a client that may resend publishes on its next connection
 * @param usesQuorumQueues applies to the QoS 1 queues of persistent sessions, and to shared subscriptions
 */
public record MqttConfig(
        @Nullable Passcode anonymousLogin,
        boolean isCertificateLogin,
        String defaultVhost,
        TopicMapping topics,
        long maxSessionExpirySeconds,
        int prefetch,
        int maxTopicAliases,
        int maxResumableTopicAliases,
        Duration loginTimeout,
        int maxPacketBytes,
        int maxConnectBytes,
        boolean usesQuorumQueues,
        int maxSubscriptions,
        BacklogLimits backlogLimits) {
    public static final long NEVER_EXPIRES = 0xffff_ffffL;
    /** The largest length that a fixed header can express. */
    public static final int MAX_PACKET_BYTES = 268_435_455;

    public String exchange() {
        return topics.exchange();
    }
}
