package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.ClusterCache;
import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.security.SignedInUser;
import io.leveret.model.api.ProblemOperations;
import io.leveret.model.problem.ProblemQuery;
import java.time.Clock;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.stereotype.Component;

/**
 * Briefly caches the list of problems, so that the header and the content of a page share one request. While one
 * thread waits for a slow node, the others get the previous result. Thread-safe. Holds one list for each combination
 * of vhosts and tags that was requested in the last minute.
 */
@Component
public class ProblemCache implements ClusterCache {
    private static final int MAX_OBJECTS = 5;
    private static final long FRESH_MILLIS = 4_000;
    private static final long RETENTION_MILLIS = 60_000;

    private final BrokerQueries queries;
    private final Clock clock;
    private final Map<ProblemQuery, Entry> entries = new ConcurrentHashMap<>();

    ProblemCache(BrokerQueries queries, Clock clock) {
        this.queries = queries;
        this.clock = clock;
    }

    private record Entry(ProblemSummary summary, long fetchedAtMillis, AtomicBoolean isRefreshing) {}

    /** Returns the query for a vhost, or for all vhosts of the user if {@code vhost} is empty. */
    public static ProblemQuery query(SignedInUser user, String vhost) {
        Set<String> all = user.isAdministrator() ? null : Set.copyOf(user.vhosts());
        return ProblemQuery.ALL.withLimit(MAX_OBJECTS).visibleTo(vhost.isEmpty() ? all : Set.of(vhost), user.tags());
    }

    /** Returns the problems of the vhosts that the page displays. */
    public ProblemSummary of(PageFrame frame) {
        return frame.vhost().isEmpty() ? frame.problems() : of(query(frame.user(), frame.vhost()), frame.cluster());
    }

    ProblemSummary of(ProblemQuery query, ClusterState cluster) {
        long now = clock.millis();
        entries.values().removeIf(entry -> now - entry.fetchedAtMillis() > RETENTION_MILLIS);
        Entry cached = entries.get(query);
        if (cached != null
                && (now - cached.fetchedAtMillis() < FRESH_MILLIS
                        || cached.isRefreshing().getAndSet(true))) {
            return cached.summary();
        }
        ProblemSummary summary = fetch(query, cluster);
        entries.put(query, new Entry(summary, clock.millis(), new AtomicBoolean()));
        return summary;
    }

    /** Bypasses the cache. A failure yields an incomplete list, so that it does not take every page down with it. */
    public ProblemSummary fetch(ProblemQuery query, ClusterState cluster) {
        try {
            return queries.find(ProblemOperations.QUERY.at().withBody(query))
                    .map(list -> ProblemSummary.of(list, query, cluster))
                    .orElseGet(
                            () -> ProblemSummary.unavailable("it needs the upgrade to release 1.4.0", query, cluster));
        } catch (BrokerRefusedException | BrokerUnavailableException e) {
            return ProblemSummary.unavailable("the nodes did not provide it", query, cluster);
        }
    }

    @Override
    public void clear() {
        entries.clear();
    }
}
