package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.leveret.model.control.SettingsChange;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that make the cluster match a definitions file. It contains no secrets.
 *
 * @param id identifies the changes and the current state of the objects that they affect
 * @param isApplied whether the changes have been made
 * @param changes the objects that are created, updated or removed
 * @param effects how the effective settings of existing queues and exchanges change
 * @param kept the objects that pruning does not remove although the file lacks them, each with the reason
 * @param notes remarks on the objects of the file, including those that are skipped
 * @param unmanaged the differences that the plan leaves alone: objects that the file lacks and that are not to be pruned,
 *     and fields that it omits. Empty from a node of release 1.3.0
 */
public record DefinitionsPlan(
        String id,
        @JsonProperty("applied") boolean isApplied,
        List<PlannedChange> changes,
        List<SettingsChange> effects,
        List<String> kept,
        List<String> notes,
        List<String> unmanaged) {
    /** The kinds of objects that can be pruned, in the order of their removal. */
    public static final List<String> PRUNABLE_KINDS = List.of(
            "policies",
            "operator_policies",
            "parameters",
            "queues",
            "bindings",
            "exchanges",
            "permissions",
            "topic_permissions");

    public DefinitionsPlan {
        unmanaged = Objects.requireNonNullElse(unmanaged, List.of());
    }

    public DefinitionsPlan(
            String id,
            boolean isApplied,
            List<PlannedChange> changes,
            List<SettingsChange> effects,
            List<String> kept,
            List<String> notes) {
        this(id, isApplied, changes, effects, kept, notes, List.of());
    }

    /** Returns this plan, marked as applied. */
    public DefinitionsPlan asApplied() {
        return new DefinitionsPlan(id, true, changes, effects, kept, notes, unmanaged);
    }

    /**
     * A change to one object.
     *
     * @param action {@code create}, {@code update} or {@code remove}
     * @param kind the kind of object, such as {@code policy}
     * @param vhost the object's vhost; absent for cluster-wide objects
     * @param name the object's name
     * @param fields the fields that differ
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record PlannedChange(
            String action, String kind, @Nullable String vhost, String name, List<FieldChange> fields) {
        public String line() {
            return action + " " + kind + " '" + name + "'" + (vhost == null ? "" : " in vhost '" + vhost + "'");
        }
    }

    /**
     * A change to one field.
     *
     * @param field the field's path, such as {@code definition.ha-mode}
     * @param before the old value as JSON, {@code (hidden)} or {@code (no password)}; absent if there is none
     * @param after the new value as JSON, {@code (hidden)} or {@code (no password)}; absent if there is none
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record FieldChange(
            String field, @Nullable String before, @Nullable String after) {
        public String line() {
            if (before == null) {
                return "+ " + field + ": " + after;
            }
            return after == null ? "- " + field + ": " + before : "~ " + field + ": " + before + " -> " + after;
        }
    }

    /** Returns the counts as text, such as "1 to create, 0 to update, 2 to remove". */
    public String summary() {
        return Stream.of("create", "update", "remove")
                .map(action -> changes.stream()
                                .filter(change -> change.action().equals(action))
                                .count()
                        + (isApplied ? " " + action + "d" : " to " + action))
                .collect(Collectors.joining(", "));
    }
}
