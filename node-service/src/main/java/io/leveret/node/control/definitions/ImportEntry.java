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
    private final @Nullable VhostName only;
    private final List<String> notes = new ArrayList<>();
    private String place;
    private Result result = Result.UNCHANGED;

    /**
     * @param kind the list of the object in the file, such as {@code queues}
     * @param only the vhost of all objects in the file; null when each object names its own
     */
    ImportEntry(String kind, String place, JsonNode json, @Nullable VhostName only) {
        this.kind = kind;
        this.place = place;
        this.json = json;
        this.only = only;
    }

    JsonNode json() {
        return json;
    }

    String place() {
        return place;
    }

    /** A text that the object must have. The exception does not show the object, which may have a password. */
    String text(String member) {
        JsonNode value = json.path(member);
        if (!value.isString()) {
            // Scripts look for the word that RabbitMQ has for this.
            String missing = "no " + member + " (the field is undefined)";
            throw new IllegalArgumentException(
                    json.hasNonNull(member) ? "the " + member + " must be a string" : missing);
        }
        return value.stringValue();
    }

    /** The name of an object that only a URL can address later. */
    String addressableName() {
        String name = text("name");
        if (name.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the name has a NUL character, with which it could not be deleted");
        }
        return name;
    }

    /** A text of the object; empty when it has none. */
    String optional(String member) {
        return json.path(member).asString("");
    }

    /** The arguments. Erlang writes an empty object as an empty list. */
    Map<String, Object> arguments() {
        JsonNode value = json.path("arguments");
        if (json.hasNonNull("arguments") && !value.isObject() && !(value.isArray() && value.isEmpty())) {
            throw new IllegalArgumentException("the arguments must be a JSON object");
        }
        return Json.object(value);
    }

    VhostName vhost() {
        return only != null ? only : new VhostName(text("vhost"));
    }

    /** Unlike {@link #vhost}, this does not refuse a missing or invalid name. */
    String vhostAsWritten() {
        return only != null ? only.value() : optional("vhost");
    }

    /** Tells the object from others of its kind, unless it is a binding. */
    List<String> identity() {
        return List.of(only == null ? optional("vhost") : "", optional("component"), name(), optional("exchange"));
    }

    private String name() {
        return switch (kind) {
            case "bindings" -> optional("source") + " -> " + optional("destination");
            case "permissions", "topic_permissions" -> optional("user");
            default -> optional("name");
        };
    }

    /** Of several results the most remarkable one counts. */
    void mark(Result next) {
        if (next.compareTo(result) > 0) {
            result = next;
        }
    }

    void note(String note) {
        notes.add(note);
    }

    /** The object is not as written. That is no news when it was there before. */
    void differs(String how) {
        if (result != Result.UNCHANGED && !isLeftOut()) {
            mark(Result.CHANGED);
            note(how);
        }
    }

    void skip(String reason) {
        mark(Result.SKIPPED);
        note(reason);
    }

    void refuse(String reason) {
        mark(Result.REFUSED);
        note(reason.replace("Validation failed", "").strip().replaceAll("\\s*\n\\s*", " "));
    }

    void refuseMember(String member, String reason) {
        place += "." + member;
        refuse(reason);
    }

    boolean isRefused() {
        return result == Result.REFUSED;
    }

    boolean isLeftOut() {
        return result == Result.SKIPPED || isRefused();
    }

    ImportedObject view() {
        String vhost = vhostAsWritten();
        return new ImportedObject(
                place, vhost.isEmpty() || kind.equals("vhosts") ? null : vhost, name(), result, List.copyOf(notes));
    }
}
