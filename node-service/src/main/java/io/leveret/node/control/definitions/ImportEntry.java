package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.view.ImportedObject;
import io.leveret.model.view.ImportedObject.Result;
import io.leveret.node.control.http.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** One object of a definitions file, and what becomes of it. One thread. */
final class ImportEntry {
    private final String kind;
    private final JsonNode json;
    private final @Nullable VhostName targetVhost;
    private final List<String> notes = new ArrayList<>();
    private String location;
    private Result result = Result.UNCHANGED;

    /**
     * @param kind the list of the object in the file, such as {@code queues}
     * @param targetVhost the vhost of all objects in the file; null when each object names its own
     */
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

    /** A text that the object must have. The exception does not show the object, which may have a password. */
    String requiredString(String field) {
        JsonNode value = json.path(field);
        if (!value.isString()) {
            // Scripts look for the word that RabbitMQ has for this.
            String missingMessage = "no " + field + " (the field is undefined)";
            throw new IllegalArgumentException(
                    json.hasNonNull(field) ? "the " + field + " must be a string" : missingMessage);
        }
        return value.stringValue();
    }

    /** The name of an object that only a URL can address later. */
    String addressableName() {
        String name = requiredString("name");
        if (name.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the name has a NUL character, with which it could not be deleted");
        }
        return name;
    }

    /** A text of the object; empty when it has none. */
    String optionalString(String field) {
        return json.path(field).asString("");
    }

    /** The arguments. Erlang writes an empty object as an empty list. */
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

    /** Unlike {@link #vhost}, this does not refuse a missing or invalid name. */
    String rawVhostName() {
        return targetVhost != null ? targetVhost.value() : optionalString("vhost");
    }

    /** Tells the object from others of its kind, unless it is a binding. */
    List<String> identity() {
        return List.of(
                targetVhost == null ? optionalString("vhost") : "",
                optionalString("component"),
                name(),
                optionalString("exchange"));
    }

    private String name() {
        return switch (kind) {
            case "bindings" -> optionalString("source") + " -> " + optionalString("destination");
            case "permissions", "topic_permissions" -> optionalString("user");
            default -> optionalString("name");
        };
    }

    /** Of several results the most remarkable one counts. */
    void recordResult(Result newResult) {
        if (newResult.compareTo(result) > 0) {
            result = newResult;
        }
    }

    void addNote(String note) {
        notes.add(note);
    }

    /** The object is not as written. That is no news when it was there before. */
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
