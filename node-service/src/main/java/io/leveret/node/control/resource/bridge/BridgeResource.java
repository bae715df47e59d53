package io.leveret.node.control.resource.bridge;

import io.leveret.model.api.BridgeOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.view.BridgeSummary;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Reports how many shovels, federation links and migration bridges are down or blocked. */
public final class BridgeResource {
    private final ResourceContext resources;
    private final Supplier<BridgeManager> bridges;

    public BridgeResource(ResourceContext resources, Supplier<BridgeManager> bridges) {
        this.resources = resources;
        this.bridges = bridges;
    }

    public void addTo(Routes routes) {
        routes.add(BridgeOperations.SUMMARIES, request -> HandlerResponse.ok(clusterSummaries()))
                .add(
                        PeerOperations.BRIDGES,
                        request -> HandlerResponse.ok(bridges.get().summaries()));
    }

    private Collection<BridgeSummary> clusterSummaries() {
        // Query other nodes only if a shovel or link is defined, so that a hung node cannot delay the overview.
        List<BridgeSummary> summaries = new ArrayList<>(
                bridges.get().hasPlannedBridges()
                        ? resources.cluster().collectAll(bridges.get().summaries(), PeerOperations.BRIDGES)
                        : bridges.get().summaries());
        bridges.get().unplannedKinds().forEach(kind -> summaries.add(new BridgeSummary(kind.lowerCaseName(), 1, 1, 0)));
        Map<String, BridgeSummary> byKind = new LinkedHashMap<>();
        summaries.forEach(summary -> byKind.merge(summary.kind(), summary, BridgeSummary::plus));
        return byKind.values();
    }
}
