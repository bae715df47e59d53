package io.leveret.node.clients.channel;

import io.leveret.model.QueueName;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ConnectionContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the consumer timeouts of one channel. Each queue may have its own timeout; changing it restarts the
 * countdown. Holds one entry per subscription with unsettled deliveries. Used on the connection's event loop.
 */
public final class ChannelTimeouts {
    /** Maximum check interval regardless of the node's timeout, because a policy may set a short one at any time. */
    private static final long MAX_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ConnectionContext context;
    private final UnackedDeliveries<DeliverySession> unacked;
    private final Map<DeliverySession, AckTimeoutTracker> trackers = new HashMap<>();

    ChannelTimeouts(ConnectionContext context, UnackedDeliveries<DeliverySession> unacked) {
        this.context = context;
        this.unacked = unacked;
    }

    /** Returns the interval at which to call {@link #checkForTimeout}. */
    public static long checkIntervalNanos(long defaultTimeoutMillis) {
        return defaultTimeoutMillis == 0
                ? MAX_CHECK_INTERVAL_NANOS
                : Math.min(MAX_CHECK_INTERVAL_NANOS, AckTimeoutTracker.intervalNanos(defaultTimeoutMillis));
    }

    /**
     * Returns the error that must close the channel if a delivery has timed out, or null otherwise. The default applies
     * to queues without a timeout of their own; 0 means no limit.
     */
    public @Nullable BrokerException checkForTimeout(int channel, long defaultTimeoutMillis) {
        Map<DeliverySession, Long> oldest = unacked.oldestBySource();
        trackers.keySet().retainAll(oldest.keySet());
        long now = context.clock().nanoTime();
        for (Map.Entry<DeliverySession, Long> entry : oldest.entrySet()) {
            QueueName queue = entry.getKey().queue().name();
            long millis = context.vhost().consumerTimeoutMillis(queue).orElse(defaultTimeoutMillis);
            if (millis > 0 && tracker(entry.getKey(), millis).checkOverdue(now, entry.getValue(), unacked.nextTag())) {
                return new BrokerException(
                        BrokerException.Kind.PRECONDITION_FAILED,
                        "delivery acknowledgement on channel " + channel + " timed out. Timeout value used: " + millis
                                + " ms. This timeout value can be configured, see consumers doc guide to learn more");
            }
        }
        return null;
    }

    private AckTimeoutTracker tracker(DeliverySession session, long millis) {
        AckTimeoutTracker tracker = trackers.get(session);
        if (tracker == null || tracker.timeoutMillis() != millis) {
            tracker = new AckTimeoutTracker(millis);
            trackers.put(session, tracker);
        }
        return tracker;
    }
}
