package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.SourceMessage;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Decides which message is published when, and when it is acknowledged at its source. It lives for one run of a bridge:
 * after a failure the source delivers again what was not acknowledged. A refused message is held and published again,
 * because each requeue counts against the delivery limit of a quorum queue. Pure.
 *
 * <p>Bound: the source has at most its prefetch of messages unacknowledged, and each is here once.
 */
final class Transfer {
    /** After a refusal so many messages go one at a time, so that none passes one that is refused again. */
    static final int SINGLY_AFTER_REFUSAL = 100;

    /** Does what this class decides. */
    interface Actions {
        /** After false, {@link Transfer#flow} is called when the target has caught up. */
        boolean isWritable();

        void publish(SourceMessage message);

        /** @param isMultiple all earlier messages are acknowledged, too */
        void acknowledge(long tag, boolean isMultiple);
    }

    private final AckMode mode;
    private final Actions ends;
    /** By their tags, like the unconfirmed ones. So refused messages come first. */
    private final NavigableMap<Long, SourceMessage> waiting = new TreeMap<>();

    private final NavigableMap<Long, SourceMessage> unconfirmed = new TreeMap<>();
    private long left;
    private long published;
    private long lastPublishedTag;
    private long stuckTag = Long.MAX_VALUE;
    private int singly;
    private boolean isBlocked;
    private boolean isResting;

    /** @param left after so many messages the transfer is complete; negative: never */
    Transfer(AckMode mode, long left, Actions ends) {
        this.mode = mode;
        this.left = left;
        this.ends = ends;
    }

    /** The source has delivered a message. */
    void taken(SourceMessage message) {
        waiting.put(message.tag(), message);
        flow();
    }

    /** The source has delivered a message that cannot be published. No later one passes it. */
    void stuck(long tag) {
        stuckTag = Math.min(stuckTag, tag);
    }

    boolean isStuck() {
        return stuckTag != Long.MAX_VALUE;
    }

    /** The target accepts no publishes now (true), or accepts them again. */
    void blocked(boolean isBlockedNow) {
        isBlocked = isBlockedNow;
        flow();
    }

    /** Publishes what may be published now. */
    void flow() {
        while (!isBlocked
                && !isResting
                && !waiting.isEmpty()
                && (singly == 0 || unconfirmed.isEmpty())
                && ends.isWritable()) {
            long tag = waiting.firstKey();
            if (tag > lastPublishedTag) {
                if (left == 0 || tag > stuckTag) {
                    return;
                }
                left--;
                published++;
                lastPublishedTag = tag;
            }
            publish(waiting.pollFirstEntry().getValue());
        }
    }

    private void publish(SourceMessage next) {
        if (mode == AckMode.NO_ACK) {
            ends.acknowledge(next.tag(), false);
        } else if (mode == AckMode.ON_CONFIRM) {
            unconfirmed.put(next.tag(), next);
        }
        ends.publish(next);
        if (mode == AckMode.ON_PUBLISH) {
            ends.acknowledge(next.tag(), false);
        }
    }

    /** @return how many of these were unconfirmed */
    int confirmed(List<Long> tags) {
        List<Long> done = tags.stream().filter(unconfirmed::containsKey).toList();
        done.forEach(unconfirmed::remove);
        long firstHeld = Math.min(first(waiting), first(unconfirmed));
        // One frame stands for all that are older than every message still here.
        done.stream()
                .filter(each -> each < firstHeld)
                .reduce(Math::max)
                .ifPresent(last -> ends.acknowledge(last, true));
        done.stream().filter(each -> each > firstHeld).forEach(each -> ends.acknowledge(each, false));
        singly = Math.max(0, singly - done.size());
        flow();
        return done.size();
    }

    private static long first(NavigableMap<Long, SourceMessage> messages) {
        return messages.isEmpty() ? Long.MAX_VALUE : messages.firstKey();
    }

    /**
     * Holds these messages. Nothing is published until {@link #retry}.
     *
     * @return whether that begins now
     */
    boolean refused(List<Long> tags) {
        boolean wasResting = isResting;
        for (long tag : tags) {
            SourceMessage message = unconfirmed.remove(tag);
            if (message != null) {
                waiting.put(tag, new SourceMessage(tag, message.message(), true));
                singly = SINGLY_AFTER_REFUSAL;
                isResting = true;
            }
        }
        return isResting && !wasResting;
    }

    void retry() {
        isResting = false;
        flow();
    }

    /** Whether a refused message waits for its retry. */
    boolean isResting() {
        return isResting;
    }

    /** The messages that the source has delivered, and still has. */
    int held() {
        return waiting.size() + unconfirmed.size() + (isStuck() ? 1 : 0);
    }

    /** Whether the last message of a limited transfer is published and confirmed. */
    boolean isComplete() {
        return left == 0 && unconfirmed.isEmpty() && first(waiting) > lastPublishedTag;
    }

    /** How many messages this run has published, without retries. */
    long published() {
        return published;
    }
}
