package io.leveret.node.control.definitions;

import io.leveret.model.PasswordRedactor;
import io.leveret.model.view.DefinitionsPlan.FieldChange;
import io.leveret.model.view.DefinitionsPlan.PlannedChange;
import io.leveret.model.view.DefinitionsView;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.control.http.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The objects and fields in which the exports of two sets of definitions differ. Deterministic. */
final class DefinitionsDiff {
    private static final Pattern SECRET =
            Pattern.compile("(?i)passw|passphrase|secret|token|credential|(api|private|access).?key");
    private static final String HIDDEN = "(hidden)";
    private static final String NO_PASSWORD = "(no password)";
    private static final String PASSWORD_HASH = "password_hash";
    private static final String METADATA = "metadata.";

    private final List<ObjectChange> changes = new ArrayList<>();

    /** {@code before} or {@code after} is a missing node if the object does not exist then. */
    private record ObjectChange(String kind, JsonNode before, JsonNode after) {}

    DefinitionsDiff(DefinitionsImage before, DefinitionsImage after) {
        DefinitionsView from = DefinitionsExport.exportAll(before, "", false);
        DefinitionsView to = DefinitionsExport.exportAll(after, "", false);
        compare("user", from.users(), to.users());
        compare("vhost", from.vhosts(), to.vhosts());
        compare("permission", from.permissions(), to.permissions());
        compare("topic permission", from.topicPermissions(), to.topicPermissions());
        compare("global parameter", from.globalParameters(), to.globalParameters());
        compare("parameter", from.parameters(), to.parameters());
        compare("policy", from.policies(), to.policies());
        compare("queue", from.queues(), to.queues());
        compare("exchange", from.exchanges(), to.exchanges());
        compare("binding", from.bindings(), to.bindings());
    }

    private void compare(String kind, @Nullable List<?> before, @Nullable List<?> after) {
        Map<Object, JsonNode> removed = subtract(Objects.requireNonNull(before), Objects.requireNonNull(after));
        subtract(after, before).forEach((identity, json) -> {
            JsonNode old = removed.remove(identity);
            // Queues are immutable, but their exported form depends on the vhost's default type.
            if (old == null || !kind.equals("queue")) {
                changes.add(new ObjectChange(kind, old == null ? MissingNode.getInstance() : old, json));
            }
        });
        removed.values().forEach(json -> changes.add(new ObjectChange(kind, json, MissingNode.getInstance())));
    }

    /** Returns the objects that {@code others} lacks, by identity. */
    private static Map<Object, JsonNode> subtract(List<?> objects, List<?> others) {
        Set<?> common = new HashSet<>(others);
        Map<Object, JsonNode> rest = new LinkedHashMap<>();
        for (Object object : objects) {
            if (!common.contains(object)) {
                JsonNode json = Json.parse(Json.toBytes(object));
                rest.put(
                        json.has("source") ? object : List.of(json.path("vhost"), json.path("exchange"), name(json)),
                        json);
            }
        }
        return rest;
    }

    private static String name(JsonNode json) {
        if (json.has("source")) {
            return json.path("source").asString() + " -> "
                    + json.path("destination").asString();
        }
        return (json.has("component") ? json.path("component").asString() + "/" : "")
                + json.path(json.has("user") ? "user" : "name").asString()
                + (json.has("exchange") ? " at " + json.path("exchange").asString() : "");
    }

    /** Adds the changes to a digest. New password hashes are omitted, because their salt is random. */
    void update(Mac digest) {
        for (ObjectChange change : changes) {
            Map<String, JsonNode> after = flatten(change.after);
            after.remove(PASSWORD_HASH);
            digest.update(Json.toBytes(List.of(change.kind, flatten(change.before), after)));
        }
    }

    List<PlannedChange> view() {
        return changes.stream().map(DefinitionsDiff::view).toList();
    }

    private static PlannedChange view(ObjectChange change) {
        JsonNode json = change.after.isMissingNode() ? change.before : change.after;
        Map<String, JsonNode> before = flatten(change.before);
        Map<String, JsonNode> after = flatten(change.after);
        Set<String> paths = new TreeSet<>(before.keySet());
        paths.addAll(after.keySet());
        paths.removeAll(Set.of("vhost", "name", "user", "component", "exchange", "source", "destination"));
        paths.removeAll(paths.stream().map(METADATA::concat).toList());
        // A global parameter's value is free-form, so its name may be the only sign of a secret.
        String prefix = change.kind.equals("global parameter") ? name(json) + "." : "";
        List<FieldChange> fields = paths.stream()
                .filter(path -> !Objects.equals(before.get(path), after.get(path)))
                .map(path -> new FieldChange(
                        path, redact(prefix + path, before.get(path)), redact(prefix + path, after.get(path))))
                .toList();
        String action = change.before.isMissingNode() ? "create" : change.after.isMissingNode() ? "remove" : "update";
        return new PlannedChange(
                action, change.kind, json.has("vhost") ? json.path("vhost").asString() : null, name(json), fields);
    }

    private static @Nullable String redact(String path, @Nullable JsonNode value) {
        if (value == null) {
            return null;
        }
        if (path.equals(PASSWORD_HASH) && value.asString().isEmpty()) {
            return NO_PASSWORD;
        }
        String text = Json.MAPPER.writeValueAsString(PasswordRedactor.HIDDEN.redactValue(Json.toValue(value)));
        return SECRET.matcher(value.isArray() ? path + text : path).find() ? HIDDEN : text;
    }

    /** Returns an object's values by path. An empty table of arguments or limits is not worth a line. */
    private static Map<String, JsonNode> flatten(JsonNode object) {
        Map<String, JsonNode> fields = new TreeMap<>();
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (field.getValue().isObject()
                    && !(field.getValue().isEmpty() && field.getKey().equals("value"))) {
                addNested(field.getKey(), field.getValue(), fields);
            } else {
                fields.put(field.getKey(), field.getValue());
            }
        }
        return fields;
    }

    private static void addNested(String prefix, JsonNode object, Map<String, JsonNode> fields) {
        object.forEachEntry((name, value) -> {
            if (value.isObject() && !value.isEmpty()) {
                addNested(prefix + "." + name, value, fields);
            } else {
                fields.put(prefix + "." + name, value);
            }
        });
    }
}
