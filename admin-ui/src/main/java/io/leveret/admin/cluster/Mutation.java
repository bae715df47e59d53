package io.leveret.admin.cluster;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A change to the cluster, represented as a value that can be recorded, displayed and sent.
 *
 * @param verb the action as the history shows it: "save", "delete", "purge"
 * @param body a record or a map, sent as JSON; null for none
 */
public record Mutation(
        String verb,
        Subject subject,
        String method,
        ControlPath path,
        @Nullable Object body,
        Map<String, String> headers) {

    /**
     * The target of a mutation, such as a policy or queue. The vhost is empty for a cluster-wide object.
     *
     * @param statePath the path from which the history reads the object's state; null if there is none
     */
    public record Subject(
            String kind,
            String vhost,
            String name,
            @Nullable ControlPath statePath) {}

    /** Creates or replaces the object at the given path. */
    public static Mutation put(String kind, String vhost, String name, ControlPath path, Object body) {
        return new Mutation("save", new Subject(kind, vhost, name, path), "PUT", path, body, Map.of());
    }

    public static Mutation delete(String kind, String vhost, String name, ControlPath path) {
        return new Mutation("delete", new Subject(kind, vhost, name, path), "DELETE", path, null, Map.of());
    }

    /** Creates a mutation for any other action, such as a purge or an import. */
    public static Mutation action(
            String verb, Subject subject, String method, ControlPath path, @Nullable Object body) {
        return new Mutation(verb, subject, method, path, body, Map.of());
    }

    /** Returns a copy with an additional query parameter. */
    public Mutation with(String parameter, String value) {
        return new Mutation(verb, subject, method, path.with(parameter, value), body, headers);
    }

    /** Returns a copy with an additional header. */
    public Mutation withHeader(String name, String value) {
        Map<String, String> combined = new HashMap<>(headers);
        combined.put(name, value);
        return new Mutation(verb, subject, method, path, body, Map.copyOf(combined));
    }
}
