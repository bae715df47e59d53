package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.model.view.StandbyView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * What this node has last heard of the other clusters of each pair. Nothing is stored. Any thread. Bound: {@link #CLUSTERS_MAX}
 * reports for each vhost.
 */
final class RemoteClusterStatusCache {
    /** Stands for a follower that replicates and sends no reports, which is one of release 1.0.0. */
    static final PairRequest.Report UNNAMED = new PairRequest.Report(
            "", "", "", "unknown", null, "it runs release 1.0.0, which does not report its state");

    private static final int CLUSTERS_MAX = 16;
    private static final long KEPT_NANOS = TimeUnit.DAYS.toNanos(1);

    private record TimedReport(PairRequest.Report report, long atNanos) {}

    /** By the id of the cluster, the oldest first. */
    private final Map<VhostName, Map<String, TimedReport>> vhosts = new HashMap<>();

    synchronized void note(VhostName vhost, PairRequest.Report report, long nowNanos) {
        Map<String, TimedReport> clusters = vhosts.computeIfAbsent(vhost, name -> new LinkedHashMap<>());
        clusters.remove(report.cluster());
        clusters.put(report.cluster(), new TimedReport(report, nowNanos));
        if (clusters.size() > CLUSTERS_MAX) {
            clusters.remove(clusters.keySet().iterator().next());
        }
    }

    synchronized void forget(VhostName vhost, String cluster) {
        Map<String, TimedReport> clusters = vhosts.get(vhost);
        if (clusters != null) {
            clusters.remove(cluster);
        }
    }

    synchronized void forgetUnless(Predicate<VhostName> isKept) {
        vhosts.keySet().removeIf(isKept.negate());
    }

    synchronized List<RemoteClusterStatus> all(long nowNanos) {
        List<RemoteClusterStatus> all = new ArrayList<>();
        vhosts.forEach((vhost, clusters) -> {
            clusters.values().removeIf(each -> nowNanos - each.atNanos > KEPT_NANOS);
            clusters.forEach((id, each) -> all.add(new RemoteClusterStatus(
                    vhost.value(),
                    id,
                    each.report.isActive(),
                    new StandbyView.Follower(
                            each.report.name(),
                            each.report.state(),
                            each.report.lagMillis(),
                            TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - each.atNanos)),
                            each.report.reason()))));
        });
        return all;
    }
}
