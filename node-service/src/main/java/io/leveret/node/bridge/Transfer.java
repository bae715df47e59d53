package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.SourceMessage;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Decides when each message is published, and when it is acknowledged at its source. A bridge creates a new instance
 * after each failure, and the source then redelivers the unacknowledged messages. A refused message is held and
 * republished rather than requeued, because each requeue counts against the delivery limit of a quorum queue.
 * Deterministic.
 *
 * <p>Memory is limited by the source's prefetch, since each unacknowledged message is held at most once.
 */
final class Transfer {
    /** Number of messages published one by one after a refusal, so that a second refusal cannot reorder them. */
    static final int SERIAL_PUBLISHES_AFTER_REFUSAL = 100;

    /** Performs the publishes and acks on behalf of the transfer. */
    interface Actions {
        /** Returns whether the target can take a message. If not, {@link Transfer#publishPending} is called later. */
        boolean isWritable();

        void publish(SourceMessage message);

        /** @param isMultiple whether all earlier messages are acknowledged as well */
        void acknowledge(long tag, boolean isMultiple);
    }

    private final AckMode mode;
    private final Actions actions;
    /** Messages waiting to be published, ordered by tag so that refused messages are retried first. */
    private final NavigableMap<Long, SourceMessage> waiting = new TreeMap<>();

    private final NavigableMap<Long, SourceMessage> unconfirmed = new TreeMap<>();
    private long remaining;
    private long publishedCount;
    private long lastPublishedTag;
    private long stuckTag = Long.MAX_VALUE;
    private int serialPublishesLeft;
    private boolean isBlocked;
    private boolean isAwaitingRetry;

    /** @param remaining the number of messages after which the transfer is complete; negative for no limit */
    Transfer(AckMode mode, long remaining, Actions actions) {
        this.mode = mode;
        this.remaining = remaining;
        this.actions = actions;
    }

    void onMessage(SourceMessage message) {
        waiting.put(message.tag(), message);
        publishPending();
    }

    /** Called for a delivery that cannot be published. No later messages are published, to preserve the order. */
    void onUndeliverable(long tag) {
        stuckTag = Math.min(stuckTag, tag);
    }

    boolean isStuck() {
        return stuckTag != Long.MAX_VALUE;
    }

    /** Called with true when the target blocks publishes, and with false when it unblocks them. */
    void setBlocked(boolean blocked) {
        isBlocked = blocked;
        publishPending();
    }

    /** Publishes as many waiting messages as currently allowed. */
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

    /** Acknowledges confirmed messages at the source, and returns how many of the tags were still unconfirmed. */
    int onConfirmed(List<Long> tags) {
        List<Long> confirmed = tags.stream().filter(unconfirmed::containsKey).toList();
        confirmed.forEach(unconfirmed::remove);
        long oldestHeld = Math.min(firstTag(waiting), firstTag(unconfirmed));
        // A single multiple-ack covers all tags below the oldest message that is still held.
        confirmed.stream()
                .filter(tag -> tag < oldestHeld)
                .reduce(Math::max)
                .ifPresent(lastTag -> actions.acknowledge(lastTag, true));
        confirmed.stream().filter(tag -> tag > oldestHeld).forEach(tag -> actions.acknowledge(tag, false));
        serialPublishesLeft = Math.max(0, serialPublishesLeft - confirmed.size());
        publishPending();
        return confirmed.size();
    }

    private static long firstTag(NavigableMap<Long, SourceMessage> messages) {
        return messages.isEmpty() ? Long.MAX_VALUE : messages.firstKey();
    }

    /** Holds refused messages until {@link #retry}. Returns true if the caller must now schedule that retry. */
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

    boolean isAwaitingRetry() {
        return isAwaitingRetry;
    }

    /** Returns the number of messages that the source has delivered and that are still unacknowledged. */
    int unackedCount() {
        return waiting.size() + unconfirmed.size() + (isStuck() ? 1 : 0);
    }

    /** Returns whether the last message of a limited transfer has been published and confirmed. */
    boolean isComplete() {
        return remaining == 0 && unconfirmed.isEmpty() && firstTag(waiting) > lastPublishedTag;
    }

    /** Returns the number of messages that this transfer has published, excluding retries. */
    long publishedCount() {
        return publishedCount;
    }
}
