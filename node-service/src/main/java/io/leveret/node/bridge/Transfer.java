package io.leveret.node.bridge;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Decides which message is published when, and when it is acknowledged at its source. It lives for one run of a bridge:
 * after a failure the source delivers again what was not acknowledged. Pure.
 *
 * <p>Bound: the source has at most its prefetch of messages unacknowledged, and each is here once.
 */
final class Transfer {
    /** Does what this class decides. */
    interface Ends {
        /** @param number 1, 2, 3 … in this run */
        void publish(long number, SourceMessage message);

        /** @param isMultiple all earlier messages are acknowledged, too */
        void acknowledge(long tag, boolean isMultiple);
    }

    private final AckMode mode;
    private final Ends ends;
    private final ArrayDeque<SourceMessage> waiting = new ArrayDeque<>();
    /** The tags at the source, by the numbers of the publishes. */
    private final NavigableMap<Long, Long> unconfirmed = new TreeMap<>();

    private long left;
    private long published;
    private boolean isBlocked;

    /** @param left after so many messages the transfer is complete; negative: never */
    Transfer(AckMode mode, long left, Ends ends) {
        this.mode = mode;
        this.left = left;
        this.ends = ends;
    }

    /** The source has delivered a message. */
    void taken(SourceMessage message) {
        waiting.add(message);
        flow();
    }

    /** The target accepts no publishes now (true), or accepts them again. */
    void blocked(boolean isBlockedNow) {
        isBlocked = isBlockedNow;
        flow();
    }

    private void flow() {
        while (!isBlocked && left != 0 && !waiting.isEmpty()) {
            SourceMessage next = waiting.remove();
            left--;
            published++;
            if (mode == AckMode.NO_ACK) {
                ends.acknowledge(next.tag(), false);
            } else if (mode == AckMode.ON_CONFIRM) {
                unconfirmed.put(published, next.tag());
            }
            ends.publish(published, next);
            if (mode == AckMode.ON_PUBLISH) {
                ends.acknowledge(next.tag(), false);
            }
        }
    }

    /** The target has confirmed one publish, or all up to this one. @return how many are new */
    int confirmed(long number, boolean isMultiple) {
        if (isMultiple) {
            NavigableMap<Long, Long> done = unconfirmed.headMap(number, true);
            int count = done.size();
            if (count > 0) {
                ends.acknowledge(done.lastEntry().getValue(), true);
                done.clear();
            }
            return count;
        }
        Map.Entry<Long, Long> first = unconfirmed.firstEntry();
        Long tag = unconfirmed.remove(number);
        if (tag == null) {
            return 0;
        }
        // All earlier messages are acknowledged, and one frame with "multiple" may later stand for many.
        ends.acknowledge(tag, first.getKey() == number);
        return 1;
    }

    /** Whether the last message of a limited transfer is published and confirmed. */
    boolean isComplete() {
        return left == 0 && unconfirmed.isEmpty();
    }

    /** How many messages this run has published. */
    long published() {
        return published;
    }
}
