package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemList;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.problems.PeerPoller.Responses;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Collects the findings of all nodes into the list of problems, on demand. It needs no majority. Equal requests are
 * coalesced, and in a cluster with many queues their results are cached briefly. Thread-safe. Retains only
 * {@link FindingGroup}s, whose size does not depend on the number of queues.
 */
public final class ProblemCollector {
    /** Up to this many queues can be checked in a few milliseconds, so the list is always current. */
    private static final int CACHING_THRESHOLD = 1_000;

    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ClusterView cluster;
    private final LocalLeaders leaders;
    private final NodeClock clock;
    private final PeerPoller peers;
    private final NodeStateReader stateReader;
    private final List<ProblemSource> localSources = new CopyOnWriteArrayList<>();
    private final List<ProblemSource> clusterSources = new CopyOnWriteArrayList<>();
    private final Map<String, String> sharedSettings = new ConcurrentHashMap<>();
    private final CoalescingCache<ProblemQuery, NodeFindings> localCache;
    private final CoalescingCache<ProblemQuery, Collected> clusterCache;
    private final ConditionLog sourceFailures = new ConditionLog(LoggerFactory.getLogger(ProblemCollector.class));

    private record Collected(List<FindingGroup> groups, List<String> unknownNodes) {}

    public ProblemCollector(ClusterView cluster, LocalLeaders leaders, Timeline timeline, NodeClock clock) {
        this.cluster = cluster;
        this.leaders = leaders;
        this.clock = clock;
        this.peers = new PeerPoller(cluster, clock);
        this.stateReader = new NodeStateReader(cluster, timeline);
        this.localCache = new CoalescingCache<>(clock, this::collectLocal);
        this.clusterCache = new CoalescingCache<>(clock, this::collect);
    }

    /** Adds a source of what only this node knows. A list combines those of all nodes. */
    public void addLocal(ProblemSource source) {
        localSources.add(source);
    }

    /** Adds a source of what every node knows. A list uses only that of the node that responds. */
    public void addClusterWide(ProblemSource source) {
        clusterSources.add(source);
    }

    /** Adds this node's value of a setting that must be equal on all nodes that have it. */
    public void addSharedSetting(String name, String value) {
        sharedSettings.put(name, value);
    }

    /** Returns the cluster's problems. Blocks for up to a few seconds, so it must not run on an event loop. */
    public ProblemList list(ProblemQuery query) {
        Collected collected = clusterCache.get(scopeOf(query), maxAgeNanos());
        return new ProblemList(
                ProblemRanker.rank(collected.groups, query), collected.unknownNodes, countSilences(query));
    }

    NodeFindings localFindings(ProblemQuery query) {
        return localCache.get(scopeOf(query), maxAgeNanos());
    }

    /** Removes what only affects the ranking, so that more requests share their findings. */
    private static ProblemQuery scopeOf(ProblemQuery query) {
        return ProblemQuery.ALL
                .visibleTo(query.vhosts(), query.tags())
                .withLimit(
                        query.limit() > FindingGroup.MIN_OBJECTS ? ProblemQuery.MAX_LIMIT : FindingGroup.MIN_OBJECTS);
    }

    private long maxAgeNanos() {
        return cluster.store().cluster().placements().size() > CACHING_THRESHOLD ? MAX_AGE_NANOS : 0;
    }

    private Collected collect(ProblemQuery scope) {
        NodeName self = cluster.store().localNode();
        Supplier<Responses> pending = peers.start(cluster.store().cluster(), scope);
        NodeFindings local = localFindings(scope);
        Responses responses = pending.get();
        responses.findings().put(self, local);
        responses.statuses().put(self, Await.result(cluster.localReport(Set.of(), Selection.ALL)));

        // Read the metadata last, since a node that did not respond may be recorded as down by now.
        ClusterImage image = cluster.store().cluster();
        NodeStates states = stateReader.read(image, responses);
        List<FindingGroup> groups = new ArrayList<>();
        List<LeaderReport> leaderReports = new ArrayList<>();
        responses.findings().forEach((node, findings) -> {
            if (image.isLive(node)) {
                groups.addAll(findings.groups());
                leaderReports.addAll(findings.leaders());
            } else {
                // What such a node knows about queues is outdated.
                findings.groups().stream()
                        .filter(group -> group.objects().get(0).hasType(ObjectType.NODE))
                        .forEach(groups::add);
            }
        });

        List<Finding> findings = new ArrayList<>(NodeProblems.find(states, cluster.clockOffsets()));
        findings.addAll(SettingProblems.find(responses.findings()));
        // While only this node is paused, its metadata says nothing about the queues that the others serve.
        boolean isOutdated = states.hasMajority() && !cluster.store().hasMajority();
        if (!isOutdated) {
            findings.addAll(QueueProblems.find(states, leaderReports, scope));
        }
        boolean isComplete = addFindings(clusterSources, findings) && !isOutdated;
        groups.addAll(FindingGroup.of(findings, scope));
        return new Collected(groups, unknownNodes(image, responses, isComplete));
    }

    private List<String> unknownNodes(ClusterImage image, Responses responses, boolean isSelfComplete) {
        List<String> unknown = new ArrayList<>();
        for (NodeName node : image.nodes().keySet()) {
            NodeFindings findings = responses.findings().get(node);
            if ((image.isLive(node) && (findings == null || !findings.isComplete()))
                    || (node.equals(cluster.store().localNode()) && !isSelfComplete)) {
                unknown.add(node.value());
            }
        }
        return List.copyOf(unknown);
    }

    private NodeFindings collectLocal(ProblemQuery scope) {
        List<Finding> findings = new ArrayList<>();
        List<LeaderReport> reports = new ArrayList<>();
        boolean hasFindings = addFindings(localSources, findings);
        boolean hasReports = runIsolated(() -> reports.addAll(LeaderReport.collect(cluster, leaders)));
        reports.removeIf(report -> !scope.includesVhost(report.vhost()));
        return new NodeFindings(
                hasFindings && hasReports, FindingGroup.of(findings, scope), reports, Map.copyOf(sharedSettings));
    }

    /** Returns false if a source has failed. The findings of the others are still added. */
    private synchronized boolean addFindings(List<ProblemSource> sources, List<Finding> findings) {
        boolean isComplete = true;
        for (ProblemSource source : sources) {
            isComplete &= runIsolated(() -> findings.addAll(source.find()));
        }
        return isComplete;
    }

    private boolean runIsolated(Runnable task) {
        Throwable failure = FaultIsolation.runCatching(task);
        if (failure != null) {
            sourceFailures.report("the list of problems is incomplete: {}", failure.toString());
        }
        return failure == null;
    }

    private int countSilences(ProblemQuery query) {
        DefinitionsImage definitions = cluster.store().image();
        long now = clock.currentTimeMillis();
        return (int) definitions.vhosts().keySet().stream()
                .filter(vhost -> query.includesVhost(vhost.value()))
                .flatMap(vhost -> definitions.silences(vhost).values().stream())
                .filter(silence -> silence.isActive(now))
                .count();
    }
}
