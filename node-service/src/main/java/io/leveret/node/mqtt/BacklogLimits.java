package io.leveret.node.mqtt;

import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.queue.QueueSettings;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The limits on what waits for one subscriber, each 0 for none. A QoS 0 queue drops its oldest messages. The QoS 1
 * queue of a clean session must not skip any, so {@link BacklogMonitor} closes its client instead. Deterministic.
 */
public record BacklogLimits(long qos0Messages, long qos0Bytes, long qos1Messages, long qos1Bytes) {
    public static final String QOS_1_MESSAGES = "LEVERET_MQTT_MAX_QOS1_BACKLOG";
    public static final String QOS_1_BYTES = "LEVERET_MQTT_MAX_QOS1_BACKLOG_BYTES";

    /** The multiple of a limit that a client may reach while it makes progress. */
    private static final int BURST_FACTOR = 10;

    private static final int MIN_STALL_SECONDS = 5;
    /** A large message gets the time that it takes at this rate. */
    private static final long SLOW_BYTES_PER_SECOND = 1 << 20;

    /** Returns the arguments that limit a new QoS 0 queue. */
    Map<String, Object> qos0Arguments() {
        Map<String, Object> arguments = new HashMap<>();
        if (qos0Messages > 0) {
            arguments.put(PolicyKey.MAX_LENGTH.argument(), qos0Messages);
        }
        if (qos0Bytes > 0) {
            arguments.put(PolicyKey.MAX_LENGTH_BYTES.argument(), qos0Bytes);
        }
        if (!arguments.isEmpty()) {
            arguments.put(PolicyKey.OVERFLOW.argument(), "drop-head");
        }
        return arguments;
    }

    /**
     * Returns why the client of a clean session's QoS 1 queue must be closed, or null if it may continue.
     *
     * @param queue a length limit that a policy gives the queue replaces the one here
     * @param stalledSeconds for how long the client has made no progress
     */
    @Nullable
    String findViolation(QueueSettings queue, long messages, long bytes, int stalledSeconds) {
        boolean isStalled = stalledSeconds >= MIN_STALL_SECONDS + bytes / Math.max(1, messages) / SLOW_BYTES_PER_SECOND;
        String cause = isStalled ? "the client has acknowledged nothing for " + stalledSeconds + " s" : null;
        String violation = queue.maxLength() == QueueSettings.UNLIMITED
                ? describe(messages, qos1Messages, "messages", QOS_1_MESSAGES, cause)
                : null;
        return violation == null && queue.maxLengthBytes() == QueueSettings.UNLIMITED
                ? describe(bytes, qos1Bytes, "bytes", QOS_1_BYTES, cause)
                : violation;
    }

    private static @Nullable String describe(
            long backlog, long limit, String unit, String setting, @Nullable String stall) {
        if (limit == 0 || (stall == null ? backlog / BURST_FACTOR : backlog) <= limit) {
            return null;
        }
        return "its backlog of " + backlog + " " + unit + " exceeds "
                + (stall == null ? BURST_FACTOR + " times " : "") + "the limit of " + limit + " (" + setting + ")"
                + (stall == null ? "" : ", and " + stall);
    }
}
