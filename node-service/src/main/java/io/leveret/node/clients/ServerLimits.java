package io.leveret.node.clients;

import io.leveret.node.runtime.HeapBudget;

/**
 * The limits of one node.
 *
 * @param connectionsMax open connections; negative: no limit
 * @param channelsMax open channels of all connections; negative: no limit
 * @param messageBytesMax the largest message body
 * @param clientBytesMax the estimated heap of all connections, channels and consumers
 */
public record ServerLimits(
        long connectionsMax, long channelsMax, int messageBytesMax, long clientBytesMax, ConsumerLimits consumers) {
    /** The highest value of {@code messageBytesMax}: a larger body fits into no frame between nodes. */
    public static final int MESSAGE_BYTES_MOST = 128 << 20;

    /**
     * RabbitMQ's defaults, with a lower limit for the body when the heap is small, and half of the heap for clients.
     *
     * @param heapBytes the maximum size of the heap
     */
    public static ServerLimits usual(long heapBytes) {
        return new ServerLimits(
                -1,
                -1,
                (int) Math.max(1, Math.min(MESSAGE_BYTES_MOST, HeapBudget.LARGEST_BODY.of(heapBytes))),
                HeapBudget.CLIENTS.of(heapBytes));
    }

    public ServerLimits(long connectionsMax, long channelsMax, int messageBytesMax, long clientBytesMax) {
        this(connectionsMax, channelsMax, messageBytesMax, clientBytesMax, ConsumerLimits.NONE);
    }

    public ServerLimits {
        if (messageBytesMax < 1 || messageBytesMax > MESSAGE_BYTES_MOST) {
            throw new IllegalArgumentException(
                    "messageBytesMax is " + messageBytesMax + ", not within 1 to " + MESSAGE_BYTES_MOST);
        }
    }
}
