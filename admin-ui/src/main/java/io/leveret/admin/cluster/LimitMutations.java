package io.leveret.admin.cluster;

import io.leveret.model.control.Value;

/** Builds mutations of vhost and user limits for the HTTP API and the management UI. */
public final class LimitMutations {
    private LimitMutations() {}

    public static Mutation setVhostLimit(String vhost, String limit, Value value) {
        return set(limit, vhostSubject(vhost, limit), ControlPath.of("vhost-limits", vhost, limit), value);
    }

    public static Mutation clearVhostLimit(String vhost, String limit) {
        return clear(limit, vhostSubject(vhost, limit), ControlPath.of("vhost-limits", vhost, limit));
    }

    public static Mutation setUserLimit(String user, String limit, Value value) {
        return set(limit, userSubject(user, limit), ControlPath.of("user-limits", user, limit), value);
    }

    public static Mutation clearUserLimit(String user, String limit) {
        return clear(limit, userSubject(user, limit), ControlPath.of("user-limits", user, limit));
    }

    private static Mutation.Subject vhostSubject(String vhost, String limit) {
        return new Mutation.Subject("vhost limit", vhost, limit, ControlPath.of("vhost-limits", vhost));
    }

    private static Mutation.Subject userSubject(String user, String limit) {
        return new Mutation.Subject("user limit", "", user + ": " + limit, ControlPath.of("user-limits", user));
    }

    private static Mutation set(String limit, Mutation.Subject subject, ControlPath path, Value value) {
        return Mutation.action("set " + limit + " of", subject, "PUT", path, value);
    }

    private static Mutation clear(String limit, Mutation.Subject subject, ControlPath path) {
        return Mutation.action("clear " + limit + " of", subject, "DELETE", path, null);
    }
}
