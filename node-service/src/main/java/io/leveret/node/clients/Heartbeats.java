package io.leveret.node.clients;

/**
 * Decides when to send a heartbeat, and when the client has been silent for too long. Deterministic; {@link #tick} is
 * called twice per interval.
 *
 * <p>A heartbeat is due when nothing was sent since the last tick. The client times out when nothing has arrived for
 * two consecutive intervals. Intervals in which the socket was not read, because the connection is blocked or
 * flow-controlled, do not count.
 */
final class Heartbeats {
    private static final int MAX_SILENT_INTERVALS = 2;

    private long lastSent;
    private long lastReceived;
    private int silentIntervals;
    private boolean isMidInterval;

    /** Advances by half an interval, given the cumulative traffic counters, and returns the action that is due. */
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

    enum TickAction {
        NOTHING,
        SEND,
        GIVE_UP
    }
}
