package io.leveret.admin.cluster;

import io.leveret.model.control.BindingDeclaration;

/** Builds the requests that create and delete bindings, for the HTTP API and the management UI. */
public final class BindingMutations {
    private static final String KIND = "binding";

    private BindingMutations() {}

    /** Returns the path of all bindings from a source to a queue (kind {@code q}) or an exchange ({@code e}). */
    public static ControlPath path(String vhost, String source, String kind, String destination) {
        return ControlPath.of("bindings", vhost, "e", source, kind, destination);
    }

    public static Mutation bind(
            String vhost, String source, String kind, String destination, BindingDeclaration declaration) {
        return Mutation.action(
                "bind",
                new Mutation.Subject(KIND, vhost, name(source, destination), null),
                "POST",
                path(vhost, source, kind, destination),
                declaration);
    }

    /** Deletes the binding that {@code key}, its {@code properties_key} in the HTTP API, identifies. */
    public static Mutation unbind(String vhost, String source, String kind, String destination, String key) {
        ControlPath path = path(vhost, source, kind, destination).plus(key);
        return Mutation.delete(KIND, vhost, name(source, destination), path);
    }

    private static String name(String source, String destination) {
        return source + " to " + destination;
    }
}
