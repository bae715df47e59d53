package io.leveret.admin.web.page;

import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.model.control.QueueValues;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A queue of a list, before its figures are read. Filter and order are worked out once for each group, so that a queue
 * costs little more than the comparison of its name.
 *
 * @param rank the place of its group in the order, as a text
 * @param value its figure in the order; 0 when the order is not by a figure
 */
public record ListedQueue(QueueSafety group, String name, boolean matchesFilter, String rank, double value) {

    /** An order of queues: by a text of their groups, then by a figure, then by their names. */
    public record Order(String column, Function<QueueSafety, String> rank, QueueValues values) {
        /** By a text that is the same for all queues of a group. */
        public static Order byGroup(String column, Function<QueueSafety, String> rank) {
            return new Order(column, rank, new QueueValues(Map.of(), Set.of()));
        }

        /** By a figure of each queue. */
        public static Order byMetric(String column, QueueValues values) {
            return new Order(column, group -> "", values);
        }

        /** By the names alone. */
        public static Order byName() {
            return byGroup("name", group -> "");
        }

        /** The worst first. */
        public static Order bySafety() {
            return byGroup(
                    "safety", group -> Character.toString('a' + group.verdict().ordinal()));
        }
    }

    /** The page that a request asks for, of the groups that pass the filter. */
    public static TableList<ListedQueue> page(
            List<QueueSafety> groups, Predicate<QueueSafety> filter, Order order, HttpServletRequest request) {
        List<ListedQueue> queues = new ArrayList<>();
        for (QueueSafety group : groups) {
            boolean matchesFilter = filter.test(group);
            String rank = order.rank().apply(group);
            for (String name : group.names()) {
                queues.add(new ListedQueue(
                        group,
                        name,
                        matchesFilter,
                        rank,
                        order.values().of(group.queue().vhost(), name)));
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

    /** What its figures are asked for with. */
    public QueueList.Key key() {
        return new QueueList.Key(group.queue().vhost(), name);
    }
}
