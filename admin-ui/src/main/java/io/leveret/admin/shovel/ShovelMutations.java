package io.leveret.admin.shovel;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;

/** Builds shovel mutations. A shovel is stored as a runtime parameter. */
final class ShovelMutations {
    private static final String COMPONENT = "shovel";

    private ShovelMutations() {}

    static ControlPath path(String vhost, String name) {
        return ControlPath.of("parameters", COMPONENT, vhost, name);
    }

    static Mutation delete(String vhost, String name) {
        return Mutation.delete(COMPONENT, vhost, name, path(vhost, name));
    }

    static Mutation restart(String vhost, String name) {
        return Mutation.action(
                "restart",
                new Mutation.Subject(COMPONENT, vhost, name, path(vhost, name)),
                "POST",
                ControlPath.of("shovels", vhost, name, "restart"),
                null);
    }
}
