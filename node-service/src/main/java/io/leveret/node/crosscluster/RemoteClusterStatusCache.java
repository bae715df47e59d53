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

/** Caches the latest status report of each remote cluster, for at most {@link #MAX_CLUSTERS} per vhost. Thread-safe. */
final class RemoteClusterStatusCache {
    /** Stand-in report for a passive cluster of release 1.0.0, which replicates but sends no status reports. */
    static final PairRequest.Report UNNAMED_FOLLOWER = new PairRequest.Report(
            "", "", "", "unknown", null, "it runs release 1.0.0, which does not report its state");

    private static final int MAX_CLUSTERS = 16;
    private static final long RETENTION_NANOS = TimeUnit.DAYS.toNanos(1);

    private record TimedReport(PairRequest.Report report, long receivedNanos) {}

    /** Entries by vhost and cluster id, oldest first. */
    private final Map<VhostName, Map<String, TimedReport>> reportsByVhost = new HashMap<>();

    synchronized void put(VhostName vhost, PairRequest.Report report, long nowNanos) {
        Map<String, TimedReport> clusters = reportsByVhost.computeIfAbsent(vhost, name -> new LinkedHashMap<>());
        clusters.remove(report.clusterId());
        clusters.put(report.clusterId(), new TimedReport(report, nowNanos));
        if (clusters.size() > MAX_CLUSTERS) {
            clusters.remove(clusters.keySet().iterator().next());
        }
    }

    synchronized void remove(VhostName vhost, String cluster) {
        Map<String, TimedReport> clusters = reportsByVhost.get(vhost);
        if (clusters != null) {
            clusters.remove(cluster);
        }
    }

    synchronized void retainVhosts(Predicate<VhostName> shouldRetain) {
        reportsByVhost.keySet().removeIf(shouldRetain.negate());
    }

    synchronized List<RemoteClusterStatus> list(long nowNanos) {
        List<RemoteClusterStatus> statuses = new ArrayList<>();
        reportsByVhost.forEach((vhost, clusters) -> {
            clusters.values().removeIf(timed -> nowNanos - timed.receivedNanos > RETENTION_NANOS);
            clusters.forEach((id, timed) -> statuses.add(new RemoteClusterStatus(
                    vhost.value(),
                    id,
                    timed.report.isActive(),
                    new StandbyView.Follower(
                            timed.report.name(),
                            timed.report.state(),
                            timed.report.lagMillis(),
                            TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - timed.receivedNanos)),
                            timed.report.reason()))));
        });
        return statuses;
    }
}
