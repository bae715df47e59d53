package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds a {@link LinkMap} from rounds of requests to all peers. A report is valid for one round, and a link is working
 * once its peer has responded in two consecutive rounds. Deterministic. Not thread-safe. Holds one report per node.
 */
public final class LinkTracker {
    private final NodeName self;
    private final Map<NodeName, LinkMap.Report> reports = new HashMap<>();
    private Set<NodeName> previousResponders = Set.of();

    public LinkTracker(NodeName self) {
        this.self = self;
    }

    /** Returns the nodes to ask. Includes those recorded as down, which may be cut off from the Raft leader only. */
    public List<NodeName> peers(ClusterImage image) {
        return image.isEnabled(Feature.LINK_REPORTS)
                ? image.nodes().keySet().stream()
                        .filter(node -> !node.equals(self))
                        .toList()
                : List.of();
    }

    public void onResponse(NodeName peer, LinkMap.Report report) {
        reports.put(peer, report);
    }

    /** Ends the current round, and returns its reports together with this node's. */
    public LinkMap finishRound(Set<NodeName> brokenPeers) {
        Set<NodeName> working =
                reports.keySet().stream().filter(previousResponders::contains).collect(Collectors.toUnmodifiableSet());
        previousResponders = Set.copyOf(reports.keySet());
        reports.put(self, new LinkMap.Report(working, brokenPeers));
        LinkMap links = new LinkMap(Map.copyOf(reports));
        reports.clear();
        return links;
    }
}
