package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.QueueList;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts the connections, channels and queues that count against limits. Caches its queries. Not thread-safe. */
public final class LimitUsage {
    private final BrokerQueries queries;
    private final QueueList queueList;
    private final Map<String, Map<String, Long>> vhostCounts = new HashMap<>();
    private final Map<String, Map<String, Long>> userCounts = new HashMap<>();
    private @Nullable List<ConnectionView> connections;

    public LimitUsage(BrokerQueries queries, QueueList queueList) {
        this.queries = queries;
        this.queueList = queueList;
    }

    public long ofVhost(String vhost, String limit) {
        return vhostCounts
                .computeIfAbsent(
                        limit,
                        key -> key.equals("max-queues")
                                ? queueList.groups().stream()
                                        .filter(group -> !group.isInternal())
                                        .collect(Collectors.groupingBy(
                                                group -> group.example().vhost(),
                                                Collectors.summingLong(QueueGroup::size)))
                                : countBy(connections(), ConnectionView::vhost))
                .getOrDefault(vhost, 0L);
    }

    public long ofUser(String user, String limit) {
        return userCounts
                .computeIfAbsent(
                        limit,
                        key -> key.equals("max-channels")
                                ? countBy(queries.get(ConnectionOperations.CHANNELS.at()), ChannelView::user)
                                : countBy(connections(), ConnectionView::user))
                .getOrDefault(user, 0L);
    }

    private List<ConnectionView> connections() {
        List<ConnectionView> cached = connections;
        if (cached == null) {
            cached = queries.get(ConnectionOperations.LIST.at());
            connections = cached;
        }
        return cached;
    }

    private static <T> Map<String, Long> countBy(List<T> objects, Function<T, String> owner) {
        return objects.stream().collect(Collectors.groupingBy(owner, Collectors.counting()));
    }
}
