package io.leveret.admin.web.page;

import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.problem.SafetyAdvice;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.Verdict;

/** The labels and colours for queue safety ratings, such as "Safe" or "At risk", shared by all pages. */
public final class Verdicts {
    private Verdicts() {}

    /** Returns the label for a queue's safety rating. Red means that clients are currently affected. */
    public static Pill pill(Verdict verdict) {
        return switch (verdict) {
            case DOWN -> Pill.of("bad", "Down");
            case PAUSED -> Pill.of("bad", "Node paused");
            case BLOCKED -> Pill.of("bad", "Blocked");
            case INCOMPLETE -> Pill.of("bad", "Incomplete");
            case AT_RISK -> Pill.of("warn", "At risk");
            case ONE_COPY -> Pill.of("warn", "One copy");
            case UNKNOWN -> Pill.of("warn", "Unknown");
            case TEMPORARY -> Pill.of("", "Temporary");
            case SAFE -> Pill.of("ok", "Safe");
        };
    }

    /** Returns the CSS class of a table row, or an empty string. */
    public static String rowClass(Verdict verdict) {
        return verdict.isOutage() ? "lost" : verdict.isFine() ? "" : "risk";
    }

    /** Returns a phrase that completes "This queue has", such as "about 120 older messages only on rabbit1@host". */
    public static String finding(QueueSafety safety, SafetyReason reason) {
        if (reason != SafetyReason.MESSAGES_AWAY) {
            return SafetyAdvice.finding(reason);
        }
        Long missing = safety.missingMessages();
        String nodes = String.join(" and ", safety.messagesOn());
        return missing == null || missing == 0
                ? "an unknown number of older messages on " + nodes
                : "about " + Formats.count(missing, "older message") + " only on " + nodes;
    }
}
