package io.leveret.model.view;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What has finally happened to a message in one queue or exchange. */
public enum MessageOutcome {
    ACKED(Category.REMOVED, "Acknowledged"),
    AUTO_ACKED(Category.REMOVED, "Delivered with auto-ack"),
    DEAD_LETTERED(Category.REMOVED, "Dead-lettered"),
    RELEASED(Category.REMOVED, "Routed after its delay"),
    MOVED(Category.REMOVED, "Moved by an operator"),
    DELETED(Category.REMOVED, "Deleted by an operator"),
    PURGED(Category.REMOVED, "Purged"),
    QUEUE_DELETED(Category.REMOVED, "Queue deleted on request"),
    /** An earlier leader or the active cluster has removed the message, or the queue had it twice after a failover. */
    RECONCILED(Category.REMOVED, "Settled on another replica"),
    SUPERSEDED(Category.REMOVED, "Replaced or cleared"),
    EXPIRED(Category.DISCARDED, "Expired"),
    MAXLEN(Category.DISCARDED, "Over the length limit"),
    REJECTED(Category.DISCARDED, "Rejected by a consumer"),
    DELIVERY_LIMIT(Category.DISCARDED, "Over the delivery limit"),
    CYCLE(Category.DISCARDED, "Dead-letter cycle"),
    TARGET_MISSING(Category.DISCARDED, "No dead-letter target"),
    TARGET_FULL(Category.DISCARDED, "Target queue full"),
    CORRUPT(Category.DISCARDED, "Corrupt on every replica"),
    QUEUE_EXPIRED(Category.DISCARDED, "Unused queue expired"),
    QUEUE_AUTO_DELETED(Category.DISCARDED, "Temporary queue deleted"),
    QUEUE_LOST(Category.DISCARDED, "Queue lost with its node"),
    UNROUTABLE(Category.DISCARDED, "Unroutable"),
    REFUSED(Category.DECLINED, "Refused by the full queue"),
    OVERLOADED(Category.DECLINED, "Refused while replicas lag"),
    DUPLICATE(Category.DECLINED, "Duplicate"),
    RETURNED(Category.DECLINED, "Returned as unroutable");

    public enum Category {
        /** A consumer, another queue or an operator has taken the message. */
        REMOVED,
        /** The broker has accepted the message, and then dropped it. */
        DISCARDED,
        /** The publish was not accepted. Either its publisher was notified, or the queue has had the same message. */
        DECLINED
    }

    private static final MessageOutcome[] VALUES = values();

    private final Category category;
    private final String label;
    private final String word = name().toLowerCase(Locale.ROOT);

    MessageOutcome(Category category, String label) {
        this.category = category;
        this.label = label;
    }

    public Category category() {
        return category;
    }

    public String label() {
        return label;
    }

    /** Returns the name used in JSON and metrics. */
    public String word() {
        return word;
    }

    /** Returns the label of the outcome with this name, or the name if this release does not know it. */
    public static String labelOf(String word) {
        MessageOutcome outcome = of(word);
        return outcome == null ? word : outcome.label;
    }

    /** Returns null if this release does not know the name. */
    public static @Nullable MessageOutcome of(String word) {
        for (MessageOutcome outcome : VALUES) {
            if (outcome.word.equals(word)) {
                return outcome;
            }
        }
        return null;
    }
}
