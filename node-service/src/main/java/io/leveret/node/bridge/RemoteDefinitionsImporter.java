package io.leveret.node.bridge;

import io.leveret.model.VhostName;
import io.leveret.node.bridge.plan.ApiAddress;
import org.jspecify.annotations.Nullable;

/** Imports the definitions of another cluster into this one. */
@FunctionalInterface
public interface RemoteDefinitionsImporter {
    /** Imports a remote vhost's definitions, and returns the failure reason, or null on success. Blocking. */
    @Nullable
    String importDefinitions(ApiAddress api, VhostName vhost);
}
