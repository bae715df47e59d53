package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** How much an effect of a change matters, worst first. */
public enum Severity {
    MESSAGE_LOSS("Loses messages"),
    OUTAGE("Disrupts clients"),
    LESS_PROTECTION("Less protection"),
    INEFFECTIVE("Does not apply"),
    INFO("Information");

    private final String label;

    Severity(String label) {
        this.label = label;
    }

    @JsonValue
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns a short heading for users. */
    public String label() {
        return label;
    }

    /** Whether this is as bad as {@code other}, or worse. */
    public boolean isAtLeast(Severity other) {
        return compareTo(other) <= 0;
    }

    /** Whether a page asks for confirmation before it makes a change with such an effect. */
    public boolean needsConfirmation() {
        return this != INFO;
    }
}
