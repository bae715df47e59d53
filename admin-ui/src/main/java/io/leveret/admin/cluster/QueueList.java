package io.leveret.admin.cluster;

import io.leveret.model.control.QueueGroup;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.QueueNames;
import io.leveret.model.control.QueueValues;
import io.leveret.model.view.Named;
import io.leveret.model.view.QueueView;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Reads the list of queues in parts: see docs/operating/management-ui.md. A node of release 0.2.0 is asked for the
 * whole list, and each queue is then a group of its own.
 *
 * <p>The bar needs the groups at every refresh of every user. They are used for five times as long as they took to
 * read. A small cluster is therefore shown up to date, and a large one spends little time on the management UI. A change made
 * through this admin clears them. Any thread.
 */
@Component
public class QueueList implements ClusterCache {
    private static final ControlPath PARTS = ControlPath.of("queue-list");
    private static final int KEPT_TIMES = 5;
    private static final long KEPT_MILLIS_MAX = 30_000;

    private final BrokerQueries queries;
    private final Clock clock;
    private volatile @Nullable Reading last;

    QueueList(NodeClient queries, Clock clock) {
        this.queries = queries;
        this.clock = clock;
    }

    /** Identifies a queue. */
    public record Key(String vhost, String name) implements Named {
        static Key of(QueueView queue) {
            return new Key(queue.vhost(), queue.name());
        }
    }

    /** @param whole the list from which the groups were made; null when a node has made them */
    private record Reading(
            List<QueueGroup> groups, @Nullable List<QueueView> whole, long usableUntilMillis) {}

    /** All queues. Concurrent callers wait for one reading, and get the same list. */
    public synchronized List<QueueGroup> groups() {
        long start = clock.millis();
        Reading known = last;
        if (known != null && start < known.usableUntilMillis()) {
            return known.groups();
        }
        last = null;
        Optional<List<QueueGroup>> told = freshGroups();
        List<QueueView> whole = told.isPresent() ? null : readWhole();
        List<QueueGroup> groups = whole == null
                ? told.orElseThrow()
                : whole.stream()
                        .map(queue -> new QueueGroup(queue, List.of(queue.name())))
                        .toList();
        long end = clock.millis();
        last = new Reading(groups, whole, end + Math.min(KEPT_MILLIS_MAX, (end - start) * KEPT_TIMES));
        return groups;
    }

    /** All queues as they are now; empty when the node cannot make groups. */
    public Optional<List<QueueGroup>> freshGroups() {
        return queries.find(PARTS.plus("groups"), QueueGroup[].class).map(Arrays::asList);
    }

    /** One figure of all queues. */
    public QueueValues values(QueueMeasure measure) {
        return queries.find(PARTS.plus("values", measure.word()), QueueValues.class)
                .orElseGet(() -> new QueueValues(
                        keptWhole().orElseGet(this::readWhole).stream()
                                .collect(Collectors.groupingBy(
                                        QueueView::vhost,
                                        Collectors.toMap(
                                                QueueView::name,
                                                queue -> measure.of(queue.figures(), queue.messageStats())))),
                        Set.of()));
    }

    /** These queues of {@link #groups} with their figures, in the same order. Deleted ones are left out. */
    public List<QueueView> rows(List<Key> keys) {
        return keptWhole().map(whole -> picked(keys, whole)).orElseGet(() -> freshRows(keys));
    }

    /** Like {@link #rows}, for queues of {@link #freshGroups}. */
    public List<QueueView> freshRows(List<Key> keys) {
        QueueNames names = new QueueNames(keys.stream()
                .collect(Collectors.groupingBy(Key::vhost, Collectors.mapping(Key::name, Collectors.toList()))));
        try {
            return picked(keys, List.of(queries.ask(PARTS.plus("rows"), names, QueueView[].class)));
        } catch (BrokerRefusedException refused) {
            if (refused.status() != 404) {
                throw refused;
            }
            return picked(keys, readWhole()); // an older node answers now
        }
    }

    private static List<QueueView> picked(List<Key> keys, List<QueueView> queues) {
        Map<Key, QueueView> byKey = queues.stream().collect(Collectors.toMap(Key::of, queue -> queue));
        return keys.stream().map(byKey::get).filter(Objects::nonNull).toList();
    }

    private Optional<List<QueueView>> keptWhole() {
        return Optional.ofNullable(last).map(Reading::whole);
    }

    private List<QueueView> readWhole() {
        return queries.list(ControlPath.of("queues"), QueueView.class);
    }

    @Override
    public synchronized void clear() {
        last = null;
    }
}
