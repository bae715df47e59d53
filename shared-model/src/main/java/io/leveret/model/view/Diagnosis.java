package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * What is wrong with a queue's flow of messages. See docs/operating/troubleshooting.md.
 *
 * @param kind one of {@link DiagnosisKind}; later releases may add kinds
 * @param severity {@link #CRITICAL} or {@link #WARNING}
 * @param text one sentence for people, which may contain a client's name
 * @param seconds how long the current leader has observed the problem
 */
public record Diagnosis(String kind, String severity, String text, long seconds) {
    /** No message is being acknowledged. */
    public static final String CRITICAL = "critical";

    /** Some messages are still acknowledged, or the queue is not meant to have a consumer. */
    public static final String WARNING = "warning";

    @JsonIgnore
    public boolean isCritical() {
        return severity.equals(CRITICAL);
    }

    /** Returns the name of the kind for people. */
    public String label() {
        DiagnosisKind known = DiagnosisKind.of(kind);
        return known == null ? kind : known.label();
    }
}
