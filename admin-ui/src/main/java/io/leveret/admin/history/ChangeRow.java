package io.leveret.admin.history;

import io.leveret.admin.web.page.PageQuery;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.ErrorMessages;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.PasswordRedactor;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.Repeats;
import io.leveret.model.timeline.Severity;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineListing;
import io.leveret.model.timeline.TimelineText;
import io.leveret.model.timeline.Topics;
import io.leveret.model.view.TimelineView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A change or cluster event in the history list. {@code entry} is restricted to what the current user may see. */
public record ChangeRow(TimelineEntry entry, @Nullable Repeats folded) {
    ChangeRow(Change change) {
        this(change.toEntry(), null);
    }

    ChangeRow(TimelineListing.Row row) {
        this(row.entry(), row.repeats());
    }

    /** A key whose value changed. A missing value is an empty string. */
    public record Difference(String key, String before, String after) {}

    private static final Set<String> POLICIES = Set.of("policy", "operator policy");

    public String when() {
        return Formats.time(Instant.ofEpochMilli(entry.time()));
    }

    public String day() {
        return when().substring(0, when().indexOf(' '));
    }

    public String timeOfDay() {
        return when().substring(when().indexOf(' ') + 1);
    }

    /** Returns the label of a warning or an error, or null. */
    public @Nullable Pill severity() {
        Severity severity = Severity.of(entry);
        return severity == Severity.INFO ? null : Pill.of(severity == Severity.ERROR ? "bad" : "warn", severity.word());
    }

    /** Returns a phrase such as "250 times between ...", or an empty string. */
    public String repeats() {
        return folded == null ? "" : folded.text();
    }

    /** Returns the link to the separate entries of the period that this row stands for. */
    public String repeatsLink() {
        Repeats repeats = Objects.requireNonNull(folded);
        Map<String, String> filters = new TreeMap<>(Map.of(
                "fold", "false",
                "since", repeats.since(),
                "until", repeats.until(),
                "user", entry.author().user(),
                "kind", entry.action().kind()));
        if (Topics.ALL.contains(Topics.of(entry))) {
            filters.put("topic", Topics.of(entry));
        }
        if (repeats.objects() == 1) {
            filters.putAll(Map.of(
                    "vhost", entry.action().vhost(), "name", entry.action().name()));
        }
        return "/timeline?" + PageQuery.toQueryString(filters);
    }

    public String who() {
        return TimelineText.author(entry);
    }

    public String what() {
        return TimelineText.summary(entry);
    }

    /** Whether this row is a cluster event, which has no outcome. */
    public boolean isEvent() {
        return entry.topic().equals(TimelineEntry.CLUSTER);
    }

    /** Returns one line of text per set of affected queues. */
    public List<String> queues() {
        return entry.queues().stream().map(ChangeRow::describe).toList();
    }

    private static String describe(QueueSet set) {
        String line = QueueSet.text(set.effect(), set.count())
                + (set.vhost().isEmpty() ? " in other vhosts" : " in " + set.vhost());
        int omitted = set.count() - set.names().size();
        return set.names().isEmpty()
                ? line
                : line + ": " + String.join(", ", set.names())
                        + (omitted > 0 ? " and " + Formats.number(omitted) + " more" : "");
    }

    TimelineView view() {
        return TimelineView.of(
                new TimelineListing.Row(entry, folded),
                parseRedacted(entry.result().before()),
                parseRedacted(entry.result().after()));
    }

    private static @Nullable Object parseRedacted(@Nullable String json) {
        return json == null ? null : Json.redactPasswords(Json.parse(json));
    }

    public Pill outcome() {
        return switch (Change.Outcome.valueOf(entry.result().outcome().toUpperCase(Locale.ROOT))) {
            case DONE -> Pill.of("ok", "done");
            case REFUSED -> new Pill("warn", "refused", reason());
            case UNAVAILABLE -> new Pill("warn", "not sent", reason());
            case UNKNOWN -> new Pill("warn", "outcome unknown", reason());
            case STARTED -> new Pill("warn", "outcome unknown", "the admin stopped before the response");
        };
    }

    public String reason() {
        return ErrorMessages.inWords(PasswordRedactor.NOT_STORED.redact(
                Objects.requireNonNullElse(entry.result().reason(), "")));
    }

    public String objectLink() {
        return Paths.history(
                entry.action().kind(), entry.action().vhost(), entry.action().name());
    }

    public boolean isDone() {
        return entry.result().outcome().equals(TimelineEntry.Result.DONE);
    }

    /** Whether the change can be undone. Only policies can, as the history stores no messages or passwords. */
    public boolean mayRollBack() {
        return isDone()
                && POLICIES.contains(entry.action().kind())
                && !TimelineEntry.Result.NOT_STORED.equals(entry.result().before())
                && !differences().isEmpty();
    }

    /** Returns the version of the policy before this change. */
    public PolicyVersion earlier() {
        return new PolicyVersion(
                entry.action().kind().equals("policy") ? "policies" : "operator-policies",
                entry.action().vhost(),
                entry.action().name(),
                Objects.requireNonNullElse(entry.result().before(), ""));
    }

    public String differencesTitle() {
        if (entry.result().after() == null) {
            return "What was deleted";
        }
        return entry.result().before() == null ? "What was set" : "What changed";
    }

    public String rollBackText() {
        if (entry.result().before() == null) {
            return "Undo: delete it";
        }
        return entry.result().after() == null ? "Undo: create it again" : "Undo: restore the previous version";
    }

    /** Returns the keys whose values changed. A policy's definition is compared key by key. */
    public List<Difference> differences() {
        if (!isDone()) {
            return List.of();
        }
        Map<String, Object> before = flatten(entry.result().before());
        Map<String, Object> after = flatten(entry.result().after());
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        List<Difference> differences = new ArrayList<>();
        for (String key : keys) {
            String oldValue = formatValue(before.get(key));
            String newValue = formatValue(after.get(key));
            if (!oldValue.equals(newValue)) {
                differences.add(new Difference(key, oldValue, newValue));
            }
        }
        return differences;
    }

    private static Map<String, Object> flatten(@Nullable String json) {
        Map<String, Object> flattened = new TreeMap<>();
        JsonNode state = Json.redactPasswords(Json.parse(Objects.requireNonNullElse(json, "{}")));
        // Limits and topic permissions are JSON arrays. An array with several elements is compared as a whole.
        if (state.isArray() && state.size() > 1) {
            return Map.of("all", state.toString());
        }
        Json.parseObject((state.isArray() ? state.path(0) : state).toString()).forEach((key, value) -> {
            if (value instanceof Map<?, ?> inner && key.equals("definition")) {
                inner.forEach((innerKey, innerValue) -> flattened.put(String.valueOf(innerKey), innerValue));
            } else if (!key.equals("vhost") && !key.equals("name")) {
                flattened.put(key, value);
            }
        });
        return flattened;
    }

    private static String formatValue(@Nullable Object value) {
        if (value == null) {
            return "";
        }
        return value instanceof String string ? string : Json.serialize(value);
    }
}
