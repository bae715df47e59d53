package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.FeatureFlags;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs a {@link LinkTracker} for each node of a scene. Links are named by the letters of their ends, such as "AB". */
final class SimulatedLinks {
    private final Scene scene;
    private final Map<NodeName, LinkTracker> trackers = new HashMap<>();
    private final Map<NodeName, LinkMap> views = new HashMap<>();
    private final Set<Set<NodeName>> silent = new HashSet<>();
    private final Set<List<NodeName>> reported = new HashSet<>();

    SimulatedLinks(Scene scene) {
        this.scene = scene;
    }

    void enableFlag() {
        scene.apply(new ClusterCommand.Define(FeatureFlags.changeToEnable(Feature.LINK_REPORTS.flag())));
    }

    /** Drops requests on the links, which have not timed out yet. */
    void silence(String... links) {
        List.of(links).forEach(link -> silent.add(Set.copyOf(Scene.nodes(link))));
    }

    /** Makes the first end of each link report it as broken. */
    void reportBroken(String... links) {
        List.of(links).forEach(link -> reported.add(Scene.nodes(link)));
    }

    void cut(String... links) {
        silence(links);
        List.of(links).forEach(link -> reportBroken(link, link.substring(1) + link.charAt(0)));
    }

    void repair() {
        silent.clear();
        reported.clear();
    }

    boolean isConnected(NodeName node, NodeName peer) {
        return !node.equals(peer) && !silent.contains(Set.of(node, peer));
    }

    /** Runs one round on each node, and returns the observer's view. */
    LinkMap runRound(NodeName observer) {
        for (NodeName node : scene.image.nodes().keySet()) {
            LinkTracker tracker = trackers.computeIfAbsent(node, LinkTracker::new);
            Set<NodeName> broken = reported.stream()
                    .filter(link -> link.get(0).equals(node))
                    .map(link -> link.get(1))
                    .collect(Collectors.toSet());
            views.put(node, tracker.finishRound(broken));
            tracker.peers(scene.image).stream()
                    .filter(peer -> isConnected(node, peer))
                    .forEach(peer -> tracker.onResponse(peer, viewOf(peer).reportOf(peer)));
        }
        return viewOf(observer);
    }

    private LinkMap viewOf(NodeName node) {
        return views.getOrDefault(node, LinkMap.UNKNOWN);
    }
}
