package io.leveret.node.bridge;

import io.leveret.model.VhostName;
import io.leveret.node.bridge.plan.ApiAddress;
import org.jspecify.annotations.Nullable;

/** Imports the definitions of another cluster into this one. */
@FunctionalInterface
public interface RemoteDefinitionsImporter {
    /**
     * Creates the definitions of a remote vhost in this cluster. Blocking.
     *
     * @return the failure reason, or null if everything was imported
     */
    @Nullable
    String importDefinitions(ApiAddress api, VhostName vhost);
}
