package io.leveret.node.bridge;

import io.leveret.model.VhostName;
import io.leveret.node.bridge.plan.ApiAddress;
import org.jspecify.annotations.Nullable;

/** Brings the definitions of another cluster to this one. */
@FunctionalInterface
public interface RemoteDefinitionsImporter {
    /**
     * Creates here what a vhost has there. Blocks.
     *
     * @return why that failed; null when all is here
     */
    @Nullable
    String importDefinitions(ApiAddress api, VhostName vhost);
}
