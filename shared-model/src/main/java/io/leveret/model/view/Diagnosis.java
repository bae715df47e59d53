package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * What is wrong with a queue's flow of messages. See docs/reference/diagnoses.md.
 *
 * @param kind one of {@link DiagnosisKind}; later releases may add kinds
 * @param severity {@link #CRITICAL} or {@link #WARNING}
 * @param text one sentence for people, which may contain a client's name
 * @param seconds how long the current leader has observed the problem; 0 for a queue that is down
 */
public record Diagnosis(String kind, String severity, String text, long seconds) {
    /** No message is being acknowledged, or the queue is down. */
    public static final String CRITICAL = "critical";

    /** Some messages are still acknowledged, or the queue is not meant to have a consumer. */
    public static final String WARNING = "warning";

    @JsonIgnore
    public boolean isCritical() {
        return severity.equals(CRITICAL);
    }

    /** Returns the name of the kind for people. */
    public String label() {
        return DiagnosisKind.labelOf(kind);
    }
}
