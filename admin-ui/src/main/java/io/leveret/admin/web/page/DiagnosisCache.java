package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.ClusterCache;
import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.cluster.QueueList;
import io.leveret.model.control.DiagnosisQuery;
import io.leveret.model.view.DiagnosisList;
import io.leveret.model.view.NodeView;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;

/**
 * Briefly caches the worst diagnoses for each set of vhosts, so that the header and the content of a page share one
 * request. While one thread waits for a slow node, the others get the previous result. Thread-safe. Holds only the
 * sets that were requested in the last minute.
 */
@Component
public class DiagnosisCache implements ClusterCache {
    public static final int MAX_QUEUES = 10;

    private static final long FRESH_MILLIS = 4_000;
    private static final long RETENTION_MILLIS = 60_000;

    private final QueueList queueList;
    private final Clock clock;
    private final Map<Set<String>, Entry> entries = new ConcurrentHashMap<>();

    DiagnosisCache(QueueList queueList, Clock clock) {
        this.queueList = queueList;
        this.clock = clock;
    }

    private record Entry(DiagnosisList list, long fetchedAtMillis, AtomicBoolean isRefreshing) {}

    /** Returns the diagnoses of the vhosts that the page displays. */
    public DiagnosisList of(PageFrame frame) {
        return of(frame.vhosts().stream().filter(frame::shows).toList(), frame.cluster());
    }

    /** Returns the diagnoses of these vhosts. If the request fails, all nodes count as unknown. */
    DiagnosisList of(List<String> vhosts, ClusterState cluster) {
        Set<String> key = Set.copyOf(vhosts);
        long now = clock.millis();
        entries.values().removeIf(entry -> now - entry.fetchedAtMillis() > RETENTION_MILLIS);
        Entry cached = entries.get(key);
        if (cached != null
                && (now - cached.fetchedAtMillis() < FRESH_MILLIS
                        || cached.isRefreshing().getAndSet(true))) {
            return cached.list();
        }
        DiagnosisList list;
        try {
            list = queueList.diagnoses(new DiagnosisQuery(key, MAX_QUEUES));
        } catch (BrokerRefusedException | BrokerUnavailableException e) {
            list = DiagnosisList.unknown(
                    cluster.nodes().stream().map(NodeView::name).toList());
        }
        entries.put(key, new Entry(list, clock.millis(), new AtomicBoolean()));
        return list;
    }

    /** Returns a sentence that names the running nodes which gave no diagnoses, or an empty string if all did. */
    public static String describeGap(DiagnosisList list, ClusterState cluster) {
        String unknown = list.unknownNodes().stream()
                .filter(node -> !cluster.down().contains(node))
                .map(cluster::shortName)
                .collect(Collectors.joining(", "));
        return unknown.isEmpty()
                ? ""
                : "No diagnoses from " + unknown + ": a node must respond, and run release 1.2.0 or later.";
    }

    @Override
    public void clear() {
        entries.clear();
    }
}
