package io.leveret.node.clients;

import io.leveret.node.runtime.HeapBudget;

/**
 * The limits of one node.
 *
 * @param maxConnections open connections; negative: no limit
 * @param maxChannels open channels of all connections; negative: no limit
 * @param maxMessageBytes the largest message body
 * @param maxClientBytes the estimated heap of all connections, channels and consumers
 */
public record ServerLimits(
        long maxConnections, long maxChannels, int maxMessageBytes, long maxClientBytes, ConsumerLimits consumers) {
    /** The highest value of {@code maxMessageBytes}: a larger body fits into no frame between nodes. */
    public static final int MESSAGE_BYTES_HARD_LIMIT = 128 << 20;

    /**
     * RabbitMQ's defaults, with a lower limit for the body when the heap is small, and half of the heap for clients.
     *
     * @param heapBytes the maximum size of the heap
     */
    public static ServerLimits defaults(long heapBytes) {
        return new ServerLimits(
                -1,
                -1,
                (int) Math.max(1, Math.min(MESSAGE_BYTES_HARD_LIMIT, HeapBudget.LARGEST_BODY.bytesFor(heapBytes))),
                HeapBudget.CLIENTS.bytesFor(heapBytes));
    }

    public ServerLimits(long maxConnections, long maxChannels, int maxMessageBytes, long maxClientBytes) {
        this(maxConnections, maxChannels, maxMessageBytes, maxClientBytes, ConsumerLimits.NONE);
    }

    public ServerLimits {
        if (maxMessageBytes < 1 || maxMessageBytes > MESSAGE_BYTES_HARD_LIMIT) {
            throw new IllegalArgumentException(
                    "messageBytesMax is " + maxMessageBytes + ", not within 1 to " + MESSAGE_BYTES_HARD_LIMIT);
        }
    }
}
