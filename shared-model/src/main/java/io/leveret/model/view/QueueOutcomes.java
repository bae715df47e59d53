package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What has happened to a queue's messages under its current leader: {@code initial + received + recovered} equals
 * {@code removed + discarded + messages}. The maps omit zeros.
 *
 * @param sinceMillis when the leader began to count, in milliseconds since the epoch
 * @param isSinceCreation false after a restart or a change of leader, and for a copy, when some outcomes are unknown
 * @param isCopy whether the queue has been passive under this leader, which does not know what the active cluster discarded
 * @param initial the number of messages in the queue when the leader began to count
 * @param received the number of messages that were published, dead-lettered, moved or restored to the queue
 * @param recovered the number of messages that came from a former leader's replica, or from the active cluster
 * @param removed the number of messages that a consumer, another queue or an operator has taken, by outcome
 * @param discarded the number of messages that the queue has dropped, by reason
 * @param messages the number of messages in the queue now, in any state
 * @param declined the number of refused and duplicate publishes, by reason; not part of the balance
 * @param causes for each reason, the setting behind its latest sampled discard, if known
 * @param deadLettered the messages that count as {@code dead_lettered} in {@code removed}, by their reason in {@code x-death}; absent if the leader runs release 1.3.0
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueueOutcomes(
        @JsonProperty("since") long sinceMillis,
        @JsonProperty("since_creation") boolean isSinceCreation,
        @JsonProperty("copy") boolean isCopy,
        long initial,
        long received,
        long recovered,
        Map<String, Long> removed,
        Map<String, Long> discarded,
        long messages,
        Map<String, Long> declined,
        Map<String, DiscardCause> causes,
        @JsonProperty("dead_lettered") @Nullable Map<String, Long> deadLettered) {
    /** Creates the counts without the field that release 1.3.0 lacks. */
    public QueueOutcomes(
            long sinceMillis,
            boolean isSinceCreation,
            boolean isCopy,
            long initial,
            long received,
            long recovered,
            Map<String, Long> removed,
            Map<String, Long> discarded,
            long messages,
            Map<String, Long> declined,
            Map<String, DiscardCause> causes) {
        this(
                sinceMillis,
                isSinceCreation,
                isCopy,
                initial,
                received,
                recovered,
                removed,
                discarded,
                messages,
                declined,
                causes,
                null);
    }

    public long count(MessageOutcome outcome) {
        Map<String, Long> counts = switch (outcome.category()) {
            case REMOVED -> removed;
            case DISCARDED -> discarded;
            case DECLINED -> declined;
        };
        return counts.getOrDefault(outcome.word(), 0L);
    }

    /** Returns the text that follows the time since which the leader counts. */
    public static String describeStart(boolean isSinceCreation, boolean isCopy) {
        if (isSinceCreation) {
            return "when the queue was declared";
        }
        return "when its leader started. Earlier outcomes are unknown"
                + (isCopy ? ", as are the active cluster's discards while this copy was passive" : "");
    }

    public long totalIn() {
        return received + recovered;
    }

    public long totalOut() {
        return sum(removed) + totalDiscarded();
    }

    public long totalDiscarded() {
        return sum(discarded);
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
