package io.leveret.admin.history;

import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.ErrorMessages;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineText;
import io.leveret.model.view.TimelineView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A change or cluster event in the history list. {@code entry} is restricted to what the current user may see. */
public record ChangeRow(Change change, TimelineEntry entry) {
    ChangeRow(Change change) {
        this(change, change.toEntry());
    }

    /** A key whose value changed. A missing value is an empty string. */
    public record Difference(String key, String before, String after) {}

    private static final Set<String> POLICIES = Set.of("policy", "operator policy");

    public String when() {
        return Formats.time(change.madeAt());
    }

    public String who() {
        return switch (change.via()) {
            case TimelineEntry.Author.API -> change.userName() + ", by API";
            case TimelineEntry.Author.CLI -> "CLI on " + entry.author().node();
            case TimelineEntry.Author.NODE -> "the cluster";
            default -> change.userName();
        };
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
        return TimelineView.of(entry, parseRedacted(change.before()), parseRedacted(change.after()));
    }

    private static @Nullable Object parseRedacted(@Nullable String json) {
        String redacted = PasswordRedactor.redactJson(json);
        return redacted == null ? null : Json.parse(redacted);
    }

    public Pill outcome() {
        return switch (change.outcome()) {
            case DONE -> Pill.of("ok", "done");
            case REFUSED -> new Pill("warn", "refused", reason());
            case UNAVAILABLE -> new Pill("bad", "not sent", reason());
            case UNKNOWN -> new Pill("bad", "outcome unknown", reason());
            case STARTED -> new Pill("bad", "outcome unknown", "the admin stopped before the response");
        };
    }

    public String reason() {
        return ErrorMessages.inWords(PasswordRedactor.redact(Objects.requireNonNullElse(change.reason(), "")));
    }

    public String objectLink() {
        return Paths.history(change.kind(), change.vhost(), change.name());
    }

    public boolean isDone() {
        return change.outcome() == Change.Outcome.DONE;
    }

    /** Whether the change can be undone. Only policies can, as the history stores no messages or passwords. */
    public boolean mayRollBack() {
        return isDone()
                && POLICIES.contains(change.kind())
                && !TimelineEntry.Result.NOT_STORED.equals(change.before())
                && !differences().isEmpty();
    }

    /** Returns the version of the policy before this change. */
    public PolicyVersion earlier() {
        return new PolicyVersion(
                change.kind().equals("policy") ? "policies" : "operator-policies",
                change.vhost(),
                change.name(),
                Objects.requireNonNullElse(change.before(), ""));
    }

    public String rollBackText() {
        if (change.before() == null) {
            return "Undo: delete it";
        }
        return change.after() == null ? "Undo: create it again" : "Undo: restore the previous version";
    }

    /** Returns the keys whose values changed. A policy's definition is compared key by key. */
    public List<Difference> differences() {
        if (!isDone()) {
            return List.of();
        }
        Map<String, Object> before = flatten(change.before());
        Map<String, Object> after = flatten(change.after());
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
        JsonNode state = Json.parse(Objects.requireNonNullElse(PasswordRedactor.redactJson(json), "{}"));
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
