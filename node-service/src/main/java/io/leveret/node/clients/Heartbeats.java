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
    private static final int MAX_SILENT_INTERVALS = 2;

    private long lastSent;
    private long lastReceived;
    private int silentIntervals;
    private boolean isMidInterval;

    /**
     * Half an interval has passed.
     *
     * @param sentFrames frames sent so far
     * @param receivedCount a count that grows with everything received
     */
    TickAction tick(long sentFrames, long receivedCount, boolean isReading) {
        boolean isSendDue = sentFrames == lastSent;
        lastSent = isSendDue ? sentFrames + 1 : sentFrames; // the heartbeat itself must not postpone the next one
        isMidInterval = !isMidInterval;
        if (!isMidInterval) {
            silentIntervals = receivedCount == lastReceived && isReading ? silentIntervals + 1 : 0;
            lastReceived = receivedCount;
            if (silentIntervals >= MAX_SILENT_INTERVALS) {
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
