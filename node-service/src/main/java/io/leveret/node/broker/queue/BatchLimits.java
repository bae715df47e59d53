package io.leveret.node.broker.queue;

/**
 * The batch sizes and windows of a queue's leader. They bound memory, and the time for which a queue occupies its event
 * loop. They may delay work, but must never change its result, so tests run with values down to 1. Not a user setting.
 *
 * @param deliveriesPerTurn deliveries before the leader yields the event loop; the default is about 1 ms of work
 * @param removalsPerTurn messages expired or dropped per turn
 * @param releasesPerTurn due retries released per turn
 * @param deadLettersInFlight dead letters that have been sent to their targets, but not yet committed
 * @param messagesPerRead messages that one disk read fetches for delivery
 * @param reservedDeliveries ready messages that a limited delivery reservation covers
 * @param deliveriesInFlight deliveries on their way to a subscriber on another executor. The default equals a
 *     connection's limit on unconfirmed publishes; with less, a fast publisher would starve the consumers.
 */
public record BatchLimits(
        int deliveriesPerTurn,
        int removalsPerTurn,
        int releasesPerTurn,
        int deadLettersInFlight,

        int messagesPerRead,
        int reservedDeliveries,
        int deliveriesInFlight) {
    public static final BatchLimits DEFAULT = new BatchLimits(512, 1024, 1024, 256, 256, 1 << 16, 8192);
}
