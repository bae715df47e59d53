package io.leveret.model.view;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a silence covers, such as {@code no_consumer} or {@code discarding:expired}. The reason is part of the word, so
 * that a node of release 1.3.0 refuses the request, and ignores the stored silence, instead of hiding every reason.
 *
 * @param reason the only reason for discards that is covered; null for all reasons, and for other diagnoses
 */
public record SilenceKind(DiagnosisKind diagnosis, @Nullable MessageOutcome reason) {
    /** The reasons that a silence of a queue's discards can name. */
    public static final List<MessageOutcome> REASONS = Stream.of(MessageOutcome.values())
            .filter(outcome -> outcome.category() != MessageOutcome.Category.REMOVED)
            .filter(outcome -> outcome != MessageOutcome.UNROUTABLE && outcome != MessageOutcome.RETURNED)
            .toList();

    /** Returns the narrowest kind that covers the discards for this reason. */
    public static SilenceKind of(MessageOutcome reason) {
        return REASONS.contains(reason)
                ? new SilenceKind(DiagnosisKind.DISCARDING, reason)
                : new SilenceKind(DiagnosisKind.UNROUTABLE, null);
    }

    /** Returns the narrowest kind that hides a problem, given the reason that its object names. */
    public static SilenceKind of(DiagnosisKind diagnosis, @Nullable String reason) {
        MessageOutcome outcome = reason == null ? null : MessageOutcome.of(reason);
        return outcome == null ? new SilenceKind(diagnosis, null) : of(outcome);
    }

    /** Returns null if this release does not know the diagnosis or the reason. Ignores case. */
    public static @Nullable SilenceKind parse(String word) {
        String[] parts = word.toLowerCase(Locale.ROOT).split(":", 2);
        DiagnosisKind diagnosis = DiagnosisKind.of(parts[0]);
        if (diagnosis == null || parts.length == 1) {
            return diagnosis == null ? null : new SilenceKind(diagnosis, null);
        }
        MessageOutcome reason = MessageOutcome.of(parts[1]);
        return diagnosis == DiagnosisKind.DISCARDING && reason != null && REASONS.contains(reason) ? of(reason) : null;
    }

    /** Returns the label of a kind, or its word if this release does not know it. */
    public static String labelOf(String word) {
        SilenceKind kind = parse(word);
        return kind == null ? word : kind.label();
    }

    /** Returns the name used in JSON, URLs and commands. */
    public String word() {
        return reason == null ? diagnosis.word() : diagnosis.word() + ":" + reason.word();
    }

    public String label() {
        if (reason != null) {
            return diagnosis.label() + ": " + reason.label().toLowerCase(Locale.ROOT);
        }
        return coversAllReasons() ? diagnosis.label() + ": all reasons" : diagnosis.label();
    }

    public boolean coversAllReasons() {
        return diagnosis == DiagnosisKind.DISCARDING && reason == null;
    }
}
