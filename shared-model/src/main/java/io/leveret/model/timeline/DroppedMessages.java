package io.leveret.model.timeline;

import io.leveret.model.timeline.TimelineEntry.Result;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How many messages a purge or deletion has dropped. A timeline entry has it as the first sentence of its reason,
 * because nodes of earlier releases would strip a field of its own. Deterministic.
 *
 * @param count the messages that were counted
 * @param isExact false if a leader did not respond, so that there may have been more
 */
public record DroppedMessages(long count, boolean isExact) {
    public static final String PURGE = "purge";
    public static final String DELETE = "delete";
    public static final Set<String> VERBS = Set.of(PURGE, DELETE);

    public static final DroppedMessages NONE = exactly(0);
    public static final DroppedMessages UNKNOWN = new DroppedMessages(0, false);

    private static final String UNKNOWN_TEXT =
            "The number of dropped messages is unknown, because no leader responded.";
    private static final Pattern COUNT_TEXT =
            Pattern.compile("(At least )?(\\d{1,3}(?:,\\d{3}){0,5}) (?:message was|messages were) dropped\\.");

    public static DroppedMessages exactly(long count) {
        return new DroppedMessages(count, true);
    }

    /** Returns what an entry has dropped, or empty unless it is a purge or deletion that may have dropped anything. */
    public static Optional<DroppedMessages> of(TimelineEntry entry) {
        String reason = entry.result().reason();
        if (reason == null
                || !VERBS.contains(entry.action().verb())
                || !entry.result().outcome().equals(Result.DONE)) {
            return Optional.empty();
        }
        Matcher matcher = COUNT_TEXT.matcher(reason);
        if (!matcher.lookingAt()) {
            return reason.startsWith(UNKNOWN_TEXT) ? Optional.of(UNKNOWN) : Optional.empty();
        }
        long count = Long.parseLong(matcher.group(2).replace(",", ""));
        return count == 0 ? Optional.empty() : Optional.of(new DroppedMessages(count, matcher.group(1) == null));
    }

    public DroppedMessages plus(DroppedMessages other) {
        return new DroppedMessages(count + other.count, isExact && other.isExact);
    }

    /** Returns a sentence such as "50 messages were dropped." */
    public String text() {
        return equals(UNKNOWN)
                ? UNKNOWN_TEXT
                : String.format(
                        Locale.ROOT,
                        "%s%,d %s dropped.",
                        isExact ? "" : "At least ",
                        count,
                        count == 1 ? "message was" : "messages were");
    }
}
