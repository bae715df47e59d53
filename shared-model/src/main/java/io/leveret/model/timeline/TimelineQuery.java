package io.leveret.model.timeline;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The filters and the page of a timeline listing, which the management UI, the HTTP API and the CLI share. An empty
 * string matches all. See docs/operating/timeline.md. Deterministic.
 *
 * @param topic a topic, {@link #AUDIT_TOPICS}, {@link #ALL_TOPICS}, or empty (see {@link TimelineListing#of})
 * @param severity the lowest severity to list
 * @param cursor the {@link #cursorOf cursor} of the entry after which the page starts
 * @param last the maximum number of rows
 */
public record TimelineQuery(
        String topic,
        Severity severity,
        String kind,
        String vhost,
        String name,
        String user,
        String text,
        long sinceMillis,
        long untilMillis,
        boolean isFolded,
        String cursor,
        int last) {
    public static final String ALL_TOPICS = "all";

    /** All topics except traffic. */
    public static final String AUDIT_TOPICS = "audit";

    public static final int MAX_LAST = 1_000;

    private static final String DEFAULT_LAST = "200";
    private static final int MAX_TEXT_CHARS = 1_000;
    private static final Map<Character, Duration> UNITS = Map.of(
            's', Duration.ofSeconds(1), 'm', Duration.ofMinutes(1), 'h', Duration.ofHours(1), 'd', Duration.ofDays(1));

    /** Parses query parameters, and ignores unknown ones. Throws a user-facing {@link IllegalArgumentException}. */
    public static TimelineQuery parse(Map<String, String> parameters, long nowMillis) {
        List<String> topics = Stream.concat(Topics.ALL.stream(), Stream.of(AUDIT_TOPICS, ALL_TOPICS))
                .toList();
        String severity = choice(
                parameters,
                "severity",
                Stream.of(Severity.values()).map(Severity::word).toList());
        String text = parameters.getOrDefault("text", "").strip();
        if (text.length() > MAX_TEXT_CHARS) {
            throw new IllegalArgumentException("'text' must have at most " + MAX_TEXT_CHARS + " characters");
        }
        String cursor = parameters.getOrDefault("cursor", "");
        if (!cursor.matches("|[0-9]{1,18}_.{1,100}")) {
            throw new IllegalArgumentException("'cursor' must be the cursor of a listed entry");
        }
        long since = parseTime(parameters, "since", nowMillis, Long.MIN_VALUE);
        long until = parseTime(parameters, "until", nowMillis, Long.MAX_VALUE);
        if (since > until) {
            throw new IllegalArgumentException("'since' must not be later than 'until'");
        }
        String last = parameters.getOrDefault("last", "");
        return new TimelineQuery(
                choice(parameters, "topic", topics),
                severity.isEmpty() ? Severity.INFO : Severity.valueOf(severity.toUpperCase(Locale.ROOT)),
                parameters.getOrDefault("kind", ""),
                parameters.getOrDefault("vhost", ""),
                parameters.getOrDefault("name", ""),
                parameters.getOrDefault("user", ""),
                text.toLowerCase(Locale.ROOT),
                since,
                until,
                choice(parameters, "fold", List.of("true", "false")).equals("true"),
                cursor,
                parseLast(last.isEmpty() ? DEFAULT_LAST : last));
    }

    /** Parses the parameter {@code last}, or throws a user-facing {@link IllegalArgumentException}. */
    public static int parseLast(String text) {
        if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > MAX_LAST) {
            throw new IllegalArgumentException("'last' must be a number from 1 to " + MAX_LAST);
        }
        return Integer.parseInt(text);
    }

    private static String choice(Map<String, String> parameters, String name, List<String> choices) {
        String value = parameters.getOrDefault(name, "");
        if (!value.isEmpty() && !choices.contains(value)) {
            throw new IllegalArgumentException("'" + name + "' must be one of " + String.join(", ", choices));
        }
        return value;
    }

    private static long parseTime(Map<String, String> parameters, String name, long nowMillis, long ifAbsent) {
        String value = parameters.getOrDefault(name, "").strip().replace(' ', 'T');
        if (value.isEmpty()) {
            return ifAbsent;
        }
        Duration unit = UNITS.get(value.charAt(value.length() - 1));
        if (unit != null && value.matches("[0-9]{1,6}.")) {
            return nowMillis - Long.parseLong(value.substring(0, value.length() - 1)) * unit.toMillis();
        }
        try {
            return parseInstant(value).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "'" + name + "' must be an age such as 15m, 2h or 7d, or a time in UTC such as 2026-03-12 09:14");
        }
    }

    private static Instant parseInstant(String value) {
        if (!value.contains("T")) {
            return LocalDate.parse(value).atStartOfDay().toInstant(ZoneOffset.UTC);
        }
        return value.matches(".*T.*[Z+-].*")
                ? OffsetDateTime.parse(value).toInstant()
                : LocalDateTime.parse(value).toInstant(ZoneOffset.UTC);
    }

    /** Returns an entry's position in a listing, which is valid on every node and admin. */
    public static String cursorOf(TimelineEntry entry) {
        return entry.order() + "_" + entry.id();
    }

    /** Returns the sort key of the cursor's entry, or {@link Long#MAX_VALUE} for the first page. */
    public long cursorOrder() {
        return cursor.isEmpty() ? Long.MAX_VALUE : Long.parseLong(cursor.substring(0, cursor.indexOf('_')));
    }

    public boolean hidesTraffic() {
        return topic.equals(AUDIT_TOPICS);
    }

    TimelineQuery withTopic(String newTopic) {
        return new TimelineQuery(
                newTopic, severity, kind, vhost, name, user, text, sinceMillis, untilMillis, isFolded, cursor, last);
    }

    /** Returns the part of an entry that passes the filters, or null. A vhost selects its share of an event. */
    @Nullable
    TimelineEntry select(TimelineEntry entry) {
        TimelineEntry part = vhost.isEmpty() ? entry : entry.within(vhost::equals);
        boolean isMatch = entry.time() >= sinceMillis
                && entry.time() <= untilMillis
                && (topic.equals(ALL_TOPICS) || hidesTraffic() || matches(topic, Topics.of(entry)))
                && matches(kind, entry.action().kind())
                && matches(name, entry.action().name())
                && matches(user, entry.author().user())
                && (matches(vhost, entry.action().vhost()) || !part.queues().isEmpty())
                && (severity == Severity.INFO || Severity.of(part).compareTo(severity) >= 0)
                && (text.isEmpty() || containsText(part));
        return isMatch ? part : null;
    }

    private static boolean matches(String filter, String value) {
        return filter.isEmpty() || filter.equals(value);
    }

    private boolean containsText(TimelineEntry entry) {
        TimelineEntry.Action action = entry.action();
        return Stream.concat(
                        Stream.of(
                                TimelineText.summary(entry),
                                String.join(" ", action.verb(), action.kind(), action.name(), "in", action.vhost()),
                                entry.author().user(),
                                entry.result().reason()),
                        entry.queues().stream().flatMap(set -> set.names().stream()))
                .anyMatch(
                        value -> value != null && value.toLowerCase(Locale.ROOT).contains(text));
    }
}
