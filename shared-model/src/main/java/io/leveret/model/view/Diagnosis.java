package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * What is wrong with a queue's flow of messages. See docs/reference/problems.md.
 *
 * @param kind one of {@link DiagnosisKind}; later releases may add kinds
 * @param severity {@link #CRITICAL} or {@link #WARNING}
 * @param text one sentence for people, which may contain a client's name
 * @param seconds how long the current leader has observed the problem; 0 for a queue that is down
 * @param reason why messages are discarded, such as {@code expired}; only for the kind {@code discarding}
 */
public record Diagnosis(
        String kind,
        String severity,
        String text,
        long seconds,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String reason) {
    /** No message is being acknowledged, or the queue is down. */
    public static final String CRITICAL = "critical";

    /** Some messages are still acknowledged, or the queue is not meant to have a consumer. */
    public static final String WARNING = "warning";

    public Diagnosis(String kind, String severity, String text, long seconds) {
        this(kind, severity, text, seconds, null);
    }

    /** Returns the word of the narrowest {@link SilenceKind} that hides this diagnosis. */
    public String silenceKind() {
        return reason == null ? kind : kind + ":" + reason;
    }

    @JsonIgnore
    public boolean isCritical() {
        return severity.equals(CRITICAL);
    }

    /** Returns the name of the kind for people. */
    public String label() {
        return DiagnosisKind.labelOf(kind);
    }
}
