package io.leveret.admin.federation;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.model.control.Value;
import java.util.Map;

/** Builds mutations of federation upstreams and links. An upstream is stored as a runtime parameter. */
final class FederationMutations {
    private static final String COMPONENT = "federation-upstream";

    private FederationMutations() {}

    private static ControlPath path(String vhost, String name) {
        return ControlPath.of("parameters", COMPONENT, vhost, name);
    }

    static Mutation save(String vhost, String name, Map<String, Object> definition) {
        return Mutation.put(COMPONENT, vhost, name, path(vhost, name), new Value(definition));
    }

    static Mutation delete(String vhost, String name) {
        return Mutation.delete(COMPONENT, vhost, name, path(vhost, name));
    }

    static Mutation restart(String vhost, String linkId) {
        return Mutation.action(
                "restart",
                new Mutation.Subject("federation-link", vhost, linkId, ControlPath.of("federation-links", vhost)),
                "POST",
                ControlPath.of("federation-links", vhost, linkId, "restart"),
                null);
    }
}
