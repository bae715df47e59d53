package io.leveret.admin.cluster;

import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.DiagnosisQuery;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.QueueNames;
import io.leveret.model.control.QueueSample;
import io.leveret.model.control.QueueValues;
import io.leveret.model.view.DiagnosisList;
import io.leveret.model.view.Named;
import io.leveret.model.view.QueueView;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Fetches the queue list incrementally: see docs/operating/management-ui.md. Thread-safe.
 *
 * <p>The overview needs a summary of all queues on every refresh. It is cached for five times as long as it took to
 * fetch, or until this process makes a change, so that it is current on small clusters and cheap on large ones.
 */
@Component
public class QueueList implements ClusterCache {
    private static final int CACHE_TIME_FACTOR = 5;
    private static final long MAX_CACHE_MILLIS = 30_000;

    private final BrokerQueries queries;
    private final Clock clock;
    private @Nullable CachedGroups cache;

    QueueList(NodeClient queries, Clock clock) {
        this.queries = queries;
        this.clock = clock;
    }

    public record Key(String vhost, String name) implements Named {
        static Key of(QueueView queue) {
            return new Key(queue.vhost(), queue.name());
        }
    }

    private record CachedGroups(List<QueueGroup> groups, long expiresAtMillis) {}

    /** Returns all queues, grouped by replication state, possibly cached. Concurrent callers share one fetch. */
    public synchronized List<QueueGroup> groups() {
        long start = clock.millis();
        CachedGroups cached = cache;
        if (cached != null && start < cached.expiresAtMillis()) {
            return cached.groups();
        }
        cache = null;
        List<QueueGroup> groups = freshGroups();
        long end = clock.millis();
        cache = new CachedGroups(groups, end + Math.min(MAX_CACHE_MILLIS, (end - start) * CACHE_TIME_FACTOR));
        return groups;
    }

    /** Fetches all queues, grouped by replication state, bypassing the cache. */
    public List<QueueGroup> freshGroups() {
        return queries.get(QueueOperations.GROUPS.at());
    }

    /** Fetches one metric for all queues. There are no values if the node is too old to know the metric. */
    public QueueValues values(QueueMeasure measure) {
        return queries.find(QueueOperations.VALUES.at(measure.word()))
                .orElseGet(() -> new QueueValues(Map.of(), Set.of()));
    }

    /** Fetches the worst of the diagnosed queues. If the node is too old to list them, all nodes count as unknown. */
    public DiagnosisList diagnoses(DiagnosisQuery query) {
        try {
            return queries.get(QueueOperations.DIAGNOSE.at().withBody(query));
        } catch (BrokerRefusedException e) {
            if (e.status() != 404) {
                throw e;
            }
            return DiagnosisList.unknown(groups().stream()
                    .map(group -> group.example().leader())
                    .filter(Objects::nonNull)
                    .distinct()
                    .sorted()
                    .toList());
        }
    }

    /** Fetches the current chart values of the busiest queues. There are none if the node is too old to list them. */
    public List<QueueSample> samples() {
        return queries.find(QueueOperations.SAMPLES.at()).orElse(List.of());
    }

    /** Fetches the given queues with their statistics, in the same order. Deleted queues are omitted. */
    public List<QueueView> rows(List<Key> keys) {
        QueueNames names = new QueueNames(keys.stream()
                .collect(Collectors.groupingBy(Key::vhost, Collectors.mapping(Key::name, Collectors.toList()))));
        Map<Key, QueueView> byKey = queries.get(QueueOperations.ROWS.at().withBody(names)).stream()
                .collect(Collectors.toMap(Key::of, queue -> queue));
        return keys.stream().map(byKey::get).filter(Objects::nonNull).toList();
    }

    @Override
    public synchronized void clear() {
        cache = null;
    }
}
