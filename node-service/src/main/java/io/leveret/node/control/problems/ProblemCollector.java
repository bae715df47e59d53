package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.problem.ProblemList;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Collects the findings of all nodes into the list of problems. Thread-safe. */
public final class ProblemCollector {
    private final ClusterView cluster;
    private final List<ProblemSource> localSources = new CopyOnWriteArrayList<>();
    private final List<ProblemSource> clusterSources = new CopyOnWriteArrayList<>();

    record NodeFindings(String node, List<FindingGroup> groups) {}

    public ProblemCollector(ClusterView cluster, NodeClock clock) {
        this.cluster = cluster;
    }

    /** Adds a source of what only this node knows. A list combines those of all nodes. */
    public void addLocal(ProblemSource source) {
        localSources.add(source);
    }

    /** Adds a source of what every node knows. A list uses only that of the node that responds. */
    public void addClusterWide(ProblemSource source) {
        clusterSources.add(source);
    }

    /** Returns the cluster's problems. Blocks for up to a few seconds, so it must not run on an event loop. */
    public ProblemList list(ProblemQuery query) {
        List<String> unknown = new ArrayList<>(
                cluster.otherLiveNodes().stream().map(NodeName::value).toList());
        List<FindingGroup> groups = new ArrayList<>(find(clusterSources, query));
        for (NodeFindings node : cluster.queryAllBlocking(
                () -> localFindings(query), PeerOperations.FINDINGS.path(), query, NodeFindings.class)) {
            unknown.remove(node.node());
            groups.addAll(node.groups());
        }
        return new ProblemList(ProblemRanker.rank(groups, query), unknown, 0);
    }

    NodeFindings localFindings(ProblemQuery query) {
        return new NodeFindings(cluster.store().localNode().value(), find(localSources, query));
    }

    private synchronized List<FindingGroup> find(List<ProblemSource> sources, ProblemQuery query) {
        return FindingGroup.of(
                sources.stream().flatMap(source -> source.find().stream()).toList(), query);
    }
}
