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

/** Reports how many shovels, federation links and migration bridges are down or blocked. */
public final class BridgeResource {
    private final ResourceContext resources;

    public BridgeResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(BridgeOperations.SUMMARIES, request -> HandlerResponse.ok(clusterSummaries()))
                .add(
                        PeerOperations.BRIDGES,
                        request ->
                                HandlerResponse.ok(resources.context().bridges().summaries()));
    }

    private Collection<BridgeSummary> clusterSummaries() {
        BridgeManager bridges = resources.context().bridges();
        // Query other nodes only if a shovel or link is defined, so that a hung node cannot delay the overview.
        List<BridgeSummary> summaries = new ArrayList<>(
                bridges.hasPlannedBridges()
                        ? resources.cluster().collectAll(bridges.summaries(), PeerOperations.BRIDGES)
                        : bridges.summaries());
        bridges.unplannedKinds().forEach(kind -> summaries.add(new BridgeSummary(kind.lowerCaseName(), 1, 1, 0)));
        Map<String, BridgeSummary> byKind = new LinkedHashMap<>();
        summaries.forEach(summary -> byKind.merge(summary.kind(), summary, BridgeSummary::plus));
        return byKind.values();
    }
}
