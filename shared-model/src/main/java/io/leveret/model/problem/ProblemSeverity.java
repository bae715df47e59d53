package io.leveret.model.problem;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How urgent a problem is, worst first. */
public enum ProblemSeverity {
    /** Clients are affected, or messages are lost. */
    CRITICAL,
    /** Needs action before it becomes critical. */
    WARNING,
    /** A note. It fires no alert, and the cluster still counts as healthy. */
    INFO;

    private final String word = name().toLowerCase(Locale.ROOT);

    /** Returns the name used in JSON, URLs and metrics. */
    public String word() {
        return word;
    }

    public boolean isAtLeast(ProblemSeverity other) {
        return compareTo(other) <= 0;
    }

    /** Returns the severity with this name, or null if there is none. */
    public static @Nullable ProblemSeverity of(String word) {
        for (ProblemSeverity severity : values()) {
            if (severity.word.equals(word)) {
                return severity;
            }
        }
        return null;
    }

    /** Like {@link #of}, but treats a severity of a later release as a warning. */
    public static ProblemSeverity orWarning(String word) {
        ProblemSeverity severity = of(word);
        return severity == null ? WARNING : severity;
    }
}
