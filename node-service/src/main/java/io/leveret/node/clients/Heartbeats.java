package io.leveret.node.clients;

/**
 * Decides when to send a heartbeat, and when the client has been silent for too long. Pure; {@link #tick} is called
 * twice per interval.
 *
 * <p>A heartbeat is due when nothing was sent since the last tick. The client counts as gone when nothing arrived in
 * two whole intervals in a row. Intervals in which the connection was not read do not count: it is blocked, or its
 * publishes wait for answers.
 */
final class Heartbeats {
    private static final int SILENT_INTERVALS_MAX = 2;

    private long lastSent;
    private long lastReceived;
    private int silentIntervals;
    private boolean isWholeInterval;

    /**
     * Half an interval has passed.
     *
     * @param sent frames sent so far
     * @param received a count that grows with everything received
     */
    TickAction tick(long sent, long received, boolean isReading) {
        boolean isSendDue = sent == lastSent;
        lastSent = isSendDue ? sent + 1 : sent; // the heartbeat itself must not postpone the next one
        isWholeInterval = !isWholeInterval;
        if (!isWholeInterval) {
            silentIntervals = received == lastReceived && isReading ? silentIntervals + 1 : 0;
            lastReceived = received;
            if (silentIntervals >= SILENT_INTERVALS_MAX) {
                return TickAction.GIVE_UP;
            }
        }
        return isSendDue ? TickAction.SEND : TickAction.NOTHING;
    }

    /** What to do at a tick. */
    enum TickAction {
        NOTHING,
        SEND,
        GIVE_UP
    }
}
