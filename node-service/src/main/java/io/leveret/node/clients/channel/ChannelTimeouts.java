package io.leveret.node.clients.channel;

import io.leveret.model.QueueName;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ConnectionContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The consumer timeouts of one channel. Each queue may have its own; when that changes, its time begins again. Used on the
 * connection's event loop. Bound: one entry for each subscription with unsettled deliveries.
 */
public final class ChannelTimeouts {
    /** A policy may set a short timeout at any time, so channels are checked this often whatever the node's timeout is. */
    private static final long CHECK_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final ConnectionContext context;
    private final UnackedDeliveries<DeliverySession> unacked;
    private final Map<DeliverySession, AckTimeoutTracker> timeouts = new HashMap<>();

    ChannelTimeouts(ConnectionContext context, UnackedDeliveries<DeliverySession> unacked) {
        this.context = context;
        this.unacked = unacked;
    }

    /** The time between two calls of {@link #overdue}. */
    public static long checkNanos(long usualMillis) {
        return usualMillis == 0
                ? CHECK_NANOS_MAX
                : Math.min(CHECK_NANOS_MAX, AckTimeoutTracker.intervalNanos(usualMillis));
    }

    /**
     * The error that closes the channel of this number; null if all deliveries are in time.
     *
     * @param usualMillis for queues without a timeout of their own; 0: no limit
     */
    public @Nullable BrokerException overdue(int channel, long usualMillis) {
        Map<DeliverySession, Long> oldest = unacked.oldestBySource();
        timeouts.keySet().retainAll(oldest.keySet());
        long now = context.clock().nanoTime();
        for (Map.Entry<DeliverySession, Long> each : oldest.entrySet()) {
            QueueName queue = each.getKey().queue().name();
            long millis = context.vhost().consumerTimeoutMillis(queue).orElse(usualMillis);
            if (millis > 0 && timeout(each.getKey(), millis).isOverdue(now, each.getValue(), unacked.nextTag())) {
                return new BrokerException(
                        BrokerException.Kind.PRECONDITION_FAILED,
                        "delivery acknowledgement on channel " + channel + " timed out. Timeout value used: " + millis
                                + " ms. This timeout value can be configured, see consumers doc guide to learn more");
            }
        }
        return null;
    }

    private AckTimeoutTracker timeout(DeliverySession session, long millis) {
        AckTimeoutTracker timeout = timeouts.get(session);
        if (timeout == null || timeout.millis() != millis) {
            timeout = new AckTimeoutTracker(millis);
            timeouts.put(session, timeout);
        }
        return timeout;
    }
}
