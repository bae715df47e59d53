package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.view.ImportedObject;
import io.leveret.model.view.ImportedObject.Result;
import io.leveret.node.control.http.Json;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** One object in a definitions file, together with its import result. Not thread-safe. */
final class ImportEntry {
    private final String kind;
    private final JsonNode json;
    private final @Nullable VhostName targetVhost;
    private final List<String> notes = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private final Set<OmittedField> keptFields = EnumSet.noneOf(OmittedField.class);
    private String location;
    private Result result = Result.UNCHANGED;

    /** Creates an entry for the file section {@code kind}. {@code targetVhost}, if set, overrides the JSON's vhost. */
    ImportEntry(String kind, String location, JsonNode json, @Nullable VhostName targetVhost) {
        this.kind = kind;
        this.location = location;
        this.json = json;
        this.targetVhost = targetVhost;
    }

    JsonNode json() {
        return json;
    }

    String location() {
        return location;
    }

    /** Returns a required string field. Error messages do not quote the JSON, which may contain a password. */
    String requiredString(String field) {
        JsonNode value = json.path(field);
        if (!value.isString()) {
            // Scripts match on "undefined", the word that RabbitMQ uses for this error.
            String missing = "no " + field + " (the field is undefined)";
            throw new IllegalArgumentException(json.hasNonNull(field) ? "the " + field + " must be a string" : missing);
        }
        return value.stringValue();
    }

    /** Returns the object's name. Throws if the name contains a NUL character, which cannot be used in an API URL. */
    String addressableName() {
        String name = requiredString("name");
        if (name.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the name has a NUL character, with which it could not be deleted");
        }
        return name;
    }

    /** Returns a string field, or the empty string if it is absent. */
    String optionalString(String field) {
        return json.path(field).asString("");
    }

    /** Returns the arguments. Accepts an empty list, which is how Erlang writes an empty object. */
    Map<String, Object> arguments() {
        JsonNode value = json.path("arguments");
        if (json.hasNonNull("arguments") && !value.isObject() && !(value.isArray() && value.isEmpty())) {
            throw new IllegalArgumentException("the arguments must be a JSON object");
        }
        return Json.toMap(value);
    }

    VhostName vhost() {
        return targetVhost != null ? targetVhost : new VhostName(requiredString("vhost"));
    }

    /** Like {@link #vhost}, but does not reject a missing or invalid name. */
    String rawVhostName() {
        return targetVhost != null ? targetVhost.value() : optionalString("vhost");
    }

    /** Returns a key that identifies the object within its section of the file. Keys of bindings are not unique. */
    List<String> identity() {
        return List.of(
                targetVhost == null ? optionalString("vhost") : "",
                optionalString("component"),
                name(),
                optionalString("exchange"));
    }

    String name() {
        return switch (kind) {
            case "bindings" -> optionalString("source") + " -> " + optionalString("destination");
            case "permissions", "topic_permissions" -> optionalString("user");
            default -> optionalString("name");
        };
    }

    /** Records the entry's import result, unless a more severe result is already recorded. */
    void recordResult(Result newResult) {
        if (newResult.compareTo(result) > 0) {
            result = newResult;
        }
    }

    void addNote(String note) {
        notes.add(note);
    }

    /** Adds a note that the object behaves differently here, which {@code migrate check} also reports. */
    void addDifference(String note) {
        differences.add(note);
        addNote(note);
    }

    boolean hasNotes() {
        return !notes.isEmpty();
    }

    List<String> differences() {
        return List.copyOf(differences);
    }

    /** Records that the import had to alter the object. Does nothing if the object is up to date or left out. */
    void markChanged(String description) {
        if (result != Result.UNCHANGED && !isOmitted()) {
            recordResult(Result.CHANGED);
            addNote(description);
        }
    }

    void skip(String reason) {
        recordResult(Result.SKIPPED);
        addNote(reason);
    }

    void refuse(String reason) {
        recordResult(Result.REFUSED);
        addNote(reason.replace("Validation failed", "").strip().replaceAll("\\s*\n\\s*", " "));
    }

    void refuseField(String field, String reason) {
        location += "." + field;
        refuse(reason);
    }

    /** Records that the cluster has a value for a field that the entry omits, and keeps it. */
    void keep(OmittedField field) {
        keptFields.add(field);
    }

    boolean keeps(OmittedField field) {
        return keptFields.contains(field);
    }

    boolean isUnchanged() {
        return result == Result.UNCHANGED;
    }

    boolean isRefused() {
        return result == Result.REFUSED;
    }

    boolean isOmitted() {
        return result == Result.SKIPPED || isRefused();
    }

    ImportedObject view() {
        String vhost = rawVhostName();
        return new ImportedObject(
                location, vhost.isEmpty() || kind.equals("vhosts") ? null : vhost, name(), result, List.copyOf(notes));
    }
}
