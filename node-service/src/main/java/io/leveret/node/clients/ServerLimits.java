package io.leveret.node.clients;

import io.leveret.node.runtime.HeapBudget;

/**
 * Per-node limits on clients. Connection and channel limits are negative if unlimited. {@code maxMessageBytes} limits a
 * body, and {@code maxClientBytes} the estimated heap use of all connections, channels and consumers.
 */
public record ServerLimits(
        long maxConnections, long maxChannels, int maxMessageBytes, long maxClientBytes, ConsumerLimits consumers) {
    /** Upper bound for {@code maxMessageBytes}. A larger body would not fit into an inter-node frame. */
    public static final int BODY_BYTES_LIMIT = 128 << 20;

    /** Returns RabbitMQ's defaults, with a lower body limit on a small heap. Clients may use half of the heap. */
    public static ServerLimits defaults(long heapBytes) {
        return new ServerLimits(
                -1,
                -1,
                (int) Math.max(1, Math.min(BODY_BYTES_LIMIT, HeapBudget.LARGEST_BODY.bytesFor(heapBytes))),
                HeapBudget.CLIENTS.bytesFor(heapBytes));
    }

    public ServerLimits(long maxConnections, long maxChannels, int maxMessageBytes, long maxClientBytes) {
        this(maxConnections, maxChannels, maxMessageBytes, maxClientBytes, ConsumerLimits.NONE);
    }

    public ServerLimits {
        if (maxMessageBytes < 1 || maxMessageBytes > BODY_BYTES_LIMIT) {
            throw new IllegalArgumentException(
                    "maxMessageBytes is " + maxMessageBytes + ", not within 1 to " + BODY_BYTES_LIMIT);
        }
    }
}
