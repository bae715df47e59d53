package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The recent discards of one queue or exchange for one reason.
 *
 * @param vhost the name of the vhost
 * @param type {@code queue}, {@code deleted_queue} or {@code exchange}
 * @param name the name of the queue or exchange
 * @param reason why the messages were discarded or declined, such as {@code maxlen}
 * @param messages their number, since the last hour without any or the last acknowledgement
 * @param seconds the time since the first of them
 * @param idleSeconds the time since the last of them
 * @param isSustained whether accepted messages have been discarded for a diagnosis period, and still are
 * @param cause the responsible setting; absent if it is unknown
 * @param target the full queue that refused the dead letters; absent for other reasons
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DiscardSummary(
        String vhost,
        String type,
        String name,
        String reason,
        long messages,
        long seconds,
        @JsonProperty("idle_seconds") long idleSeconds,
        @JsonProperty("sustained") boolean isSustained,
        @Nullable DiscardCause cause,
        @Nullable String target) {
    public static final String DELETED_QUEUE = "deleted_queue";

    /** Exchanges lead, because no other list has their diagnosis. Declined publishes lose nothing, so they go last, after the routine deletions of temporary queues. */
    public static final Comparator<DiscardSummary> WORST_FIRST = Comparator.comparing(
                    DiscardSummary::isDiagnosedExchange)
            .thenComparing(DiscardSummary::isSustained)
            .thenComparing(DiscardSummary::wasAccepted)
            .thenComparing(item -> !item.reason.equals(MessageOutcome.QUEUE_AUTO_DELETED.word()))
            .thenComparingLong(DiscardSummary::messages)
            .reversed()
            .thenComparing(DiscardSummary::vhost)
            .thenComparing(DiscardSummary::name);

    @JsonIgnore
    public boolean isExchange() {
        return type.equals("exchange");
    }

    /** Whether this is an exchange with the diagnosis {@link DiagnosisKind#UNROUTABLE}. */
    @JsonIgnore
    public boolean isDiagnosedExchange() {
        return isSustained && isExchange();
    }

    private boolean wasAccepted() {
        MessageOutcome outcome = MessageOutcome.of(reason);
        return outcome == null || outcome.category() != MessageOutcome.Category.DECLINED;
    }

    /** Adds what another node has counted for the same object and reason. */
    DiscardSummary plus(DiscardSummary other) {
        DiscardSummary latest = idleSeconds <= other.idleSeconds ? this : other;
        return new DiscardSummary(
                vhost,
                type,
                name,
                reason,
                messages + other.messages,
                Math.max(seconds, other.seconds),
                latest.idleSeconds,
                isSustained || other.isSustained,
                latest.cause,
                latest.target);
    }
}
