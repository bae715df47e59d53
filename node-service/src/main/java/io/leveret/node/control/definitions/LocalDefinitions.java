package io.leveret.node.control.definitions;

import io.leveret.model.UserName;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.runtime.Randomness;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Imports definitions into this cluster, and exports them with this node's version. Thread-safe. */
public final class LocalDefinitions {
    private final MetadataStore store;
    private final VhostInitializer vhostInitializer;
    private final Randomness randomness;
    private final String version;

    public LocalDefinitions(
            MetadataStore store, VhostInitializer vhostInitializer, Randomness randomness, String version) {
        this.store = store;
        this.vhostInitializer = vhostInitializer;
        this.randomness = randomness;
        this.version = version;
    }

    /** Plans an import. {@code importer}, if not null, is granted all permissions in the vhosts that it creates. */
    public DefinitionsImport planImport(DefinitionsFile file, @Nullable UserName importer) {
        return DefinitionsImport.plan(store, vhostInitializer, randomness, file, importer);
    }

    /** Exports this node's possibly stale copy of the definitions. */
    public JsonNode export() {
        return Json.parse(DefinitionsExport.toJson(store.image(), version));
    }
}
