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
    static final int SERIAL_PUBLISHES_AFTER_REFUSAL = 100;

    /** Does what this class decides. */
    interface Actions {
        /** After false, {@link Transfer#publishPending} is called when the target has caught up. */
        boolean isWritable();

        void publish(SourceMessage message);

        /** @param isMultiple all earlier messages are acknowledged, too */
        void acknowledge(long tag, boolean isMultiple);
    }

    private final AckMode mode;
    private final Actions actions;
    /** By their tags, like the unconfirmed ones. So refused messages come first. */
    private final NavigableMap<Long, SourceMessage> waiting = new TreeMap<>();

    private final NavigableMap<Long, SourceMessage> unconfirmed = new TreeMap<>();
    private long remaining;
    private long publishedCount;
    private long lastPublishedTag;
    private long stuckTag = Long.MAX_VALUE;
    private int serialPublishesLeft;
    private boolean isBlocked;
    private boolean isAwaitingRetry;

    /** @param remaining after so many messages the transfer is complete; negative: never */
    Transfer(AckMode mode, long remaining, Actions actions) {
        this.mode = mode;
        this.remaining = remaining;
        this.actions = actions;
    }

    /** The source has delivered a message. */
    void onMessage(SourceMessage message) {
        waiting.put(message.tag(), message);
        publishPending();
    }

    /** The source has delivered a message that cannot be published. No later one passes it. */
    void onUndeliverable(long tag) {
        stuckTag = Math.min(stuckTag, tag);
    }

    boolean isStuck() {
        return stuckTag != Long.MAX_VALUE;
    }

    /** The target accepts no publishes now (true), or accepts them again. */
    void setBlocked(boolean blocked) {
        isBlocked = blocked;
        publishPending();
    }

    /** Publishes what may be published now. */
    void publishPending() {
        while (!isBlocked
                && !isAwaitingRetry
                && !waiting.isEmpty()
                && (serialPublishesLeft == 0 || unconfirmed.isEmpty())
                && actions.isWritable()) {
            long tag = waiting.firstKey();
            if (tag > lastPublishedTag) {
                if (remaining == 0 || tag > stuckTag) {
                    return;
                }
                remaining--;
                publishedCount++;
                lastPublishedTag = tag;
            }
            publish(waiting.pollFirstEntry().getValue());
        }
    }

    private void publish(SourceMessage message) {
        if (mode == AckMode.NO_ACK) {
            actions.acknowledge(message.tag(), false);
        } else if (mode == AckMode.ON_CONFIRM) {
            unconfirmed.put(message.tag(), message);
        }
        actions.publish(message);
        if (mode == AckMode.ON_PUBLISH) {
            actions.acknowledge(message.tag(), false);
        }
    }

    /** @return how many of these were unconfirmed */
    int onConfirmed(List<Long> tags) {
        List<Long> confirmedTags =
                tags.stream().filter(unconfirmed::containsKey).toList();
        confirmedTags.forEach(unconfirmed::remove);
        long oldestHeldTag = Math.min(firstTag(waiting), firstTag(unconfirmed));
        // One frame stands for all that are older than every message still here.
        confirmedTags.stream()
                .filter(tag -> tag < oldestHeldTag)
                .reduce(Math::max)
                .ifPresent(lastTag -> actions.acknowledge(lastTag, true));
        confirmedTags.stream().filter(tag -> tag > oldestHeldTag).forEach(tag -> actions.acknowledge(tag, false));
        serialPublishesLeft = Math.max(0, serialPublishesLeft - confirmedTags.size());
        publishPending();
        return confirmedTags.size();
    }

    private static long firstTag(NavigableMap<Long, SourceMessage> messages) {
        return messages.isEmpty() ? Long.MAX_VALUE : messages.firstKey();
    }

    /**
     * Holds these messages. Nothing is published until {@link #retry}.
     *
     * @return whether that begins now
     */
    boolean onRefused(List<Long> tags) {
        boolean wasAwaitingRetry = isAwaitingRetry;
        for (long tag : tags) {
            SourceMessage message = unconfirmed.remove(tag);
            if (message != null) {
                waiting.put(tag, new SourceMessage(tag, message.message(), true));
                serialPublishesLeft = SERIAL_PUBLISHES_AFTER_REFUSAL;
                isAwaitingRetry = true;
            }
        }
        return isAwaitingRetry && !wasAwaitingRetry;
    }

    void retry() {
        isAwaitingRetry = false;
        publishPending();
    }

    /** Whether a refused message waits for its retry. */
    boolean isAwaitingRetry() {
        return isAwaitingRetry;
    }

    /** The messages that the source has delivered, and still has. */
    int unackedCount() {
        return waiting.size() + unconfirmed.size() + (isStuck() ? 1 : 0);
    }

    /** Whether the last message of a limited transfer is published and confirmed. */
    boolean isComplete() {
        return remaining == 0 && unconfirmed.isEmpty() && firstTag(waiting) > lastPublishedTag;
    }

    /** How many messages this run has published, without retries. */
    long publishedCount() {
        return publishedCount;
    }
}
