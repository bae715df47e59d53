package io.leveret.admin.web.page;

import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.model.control.QueueValues;
import io.leveret.model.view.Verdict;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * A lightweight list entry, used to filter and sort queues before their statistics are fetched. Queues with the same
 * replication state form a group, for which the filter and the sort key are computed only once.
 *
 * @param rank the sort key of the queue's group
 * @param value the metric to sort by; 0 if the list is not sorted by a metric
 */
public record ListedQueue(QueueSafety group, String name, boolean matchesFilter, String rank, double value) {

    /**
     * A sort order for queues: by a key derived from their replication state, then by a number, then by name.
     *
     * @param values returns, for a group, the function from a queue's name to its number
     */
    public record Order(
            String column, Function<QueueSafety, String> rank, Function<QueueSafety, ToDoubleFunction<String>> values) {
        /** Sorts by a key derived from the replication state, such as the leader's node. */
        public static Order byGroup(String column, Function<QueueSafety, String> rank) {
            return new Order(column, rank, group -> name -> 0);
        }

        /** Sorts by a per-queue metric. */
        public static Order byMetric(String column, QueueValues values) {
            return new Order(
                    column,
                    group -> "",
                    group -> name -> values.of(group.queue().vhost(), name));
        }

        public static Order byName() {
            return byGroup("name", group -> "");
        }

        /** Sorts by safety rating, worst first. */
        public static Order bySafety() {
            return byGroup(
                    "safety", group -> Character.toString('a' + group.verdict().ordinal()));
        }

        /** Sorts problems first: outages, then diagnoses by their rank, then paused queues, then risks, then lagging mirrors. */
        public static Order byStatus(QueueValues diagnoses) {
            return new Order(
                    "status",
                    group -> group.verdict().isOutage()
                            ? Character.toString('a' + group.verdict().ordinal())
                            : "z",
                    group -> {
                        int risk = riskRank(group);
                        return name -> {
                            double rank = diagnoses.of(group.queue().vhost(), name);
                            return rank > 0 ? -rank : risk;
                        };
                    });
        }

        private static int riskRank(QueueSafety group) {
            if (group.queue().pause() != null) {
                return 0;
            }
            Verdict verdict = group.verdict().isFine() ? Verdict.SAFE : group.verdict();
            boolean isUnusual = group.mirrors().stream().anyMatch(mirror -> !mirror.isInSync());
            return 2 * verdict.ordinal() + (isUnusual ? 0 : 1);
        }
    }

    /** Returns the requested page. {@code filter} returns, for a group, the test for the names of its queues. */
    public static TableList<ListedQueue> page(
            List<QueueSafety> groups,
            Function<QueueSafety, Predicate<String>> filter,
            Order order,
            HttpServletRequest request) {
        List<ListedQueue> queues = new ArrayList<>();
        for (QueueSafety group : groups) {
            Predicate<String> matches = filter.apply(group);
            String rank = order.rank().apply(group);
            ToDoubleFunction<String> values = order.values().apply(group);
            for (String name : group.names()) {
                queues.add(new ListedQueue(group, name, matches.test(name), rank, values.applyAsDouble(name)));
            }
        }
        TableList.Columns<ListedQueue> columns = new TableList.Columns<>(
                Map.of(order.column(), ListedQueue::compare),
                order.column(),
                (queue, text, parameters) -> queue.matchesFilter() && text.test(queue.name()));
        return TableList.of(queues, columns, request);
    }

    private static int compare(ListedQueue a, ListedQueue b) {
        int order = a.rank.equals(b.rank) ? Double.compare(a.value, b.value) : a.rank.compareTo(b.rank);
        return order != 0 ? order : a.name.compareTo(b.name);
    }

    /** Returns the key with which to fetch the queue's statistics. */
    public QueueList.Key key() {
        return new QueueList.Key(group.queue().vhost(), name);
    }
}
