package io.leveret.admin.vhost;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.model.control.VhostDeclaration;

/** Builds vhost mutations for the HTTP API and the management UI. */
final class VhostMutations {
    private static final String KIND = "vhost";

    private VhostMutations() {}

    static ControlPath path(String vhost) {
        return ControlPath.of("vhosts", vhost);
    }

    static Mutation save(String vhost, VhostDeclaration declaration) {
        return Mutation.put(KIND, vhost, vhost, path(vhost), declaration);
    }

    static Mutation setProtection(String vhost, boolean isEnabled) {
        return Mutation.action(
                isEnabled ? "protect" : "unprotect",
                new Mutation.Subject(KIND, vhost, vhost, path(vhost)),
                isEnabled ? "POST" : "DELETE",
                path(vhost).plus("deletion", "protection"),
                null);
    }

    static Mutation delete(String vhost) {
        return Mutation.delete(KIND, vhost, vhost, path(vhost));
    }
}
