package io.leveret.node.control.view;

import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MessageStats.Count;
import io.leveret.model.view.MessageStats.Counter;
import io.leveret.model.view.OverviewView.QueueTotals;
import io.leveret.model.view.QueueFigures;
import io.leveret.model.view.Rate;
import io.leveret.node.metrics.ConsumerReport;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeTotals;
import io.leveret.node.metrics.QueueReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Aggregates statistics across queues, channels and nodes. */
public final class Totals {
    private Totals() {}

    static MessageStats sumQueueStats(List<QueueReport> queues) {
        return sum(withoutStores(queues).map(QueueReport::stats).toList());
    }

    /** Omits the queues whose messages are state rather than a backlog, such as retained messages. */
    private static Stream<QueueReport> withoutStores(List<QueueReport> queues) {
        return queues.stream().filter(queue -> !QueueKind.of(queue.name()).isCompacted());
    }

    /** Sums the queues' counters, and adds those that only channels record, such as confirms and returns. */
    public static MessageStats combinedStats(List<QueueReport> queues, List<MessageStats> channels) {
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        counts.putAll(sumQueueStats(queues).counts());
        MessageStats channelStats = sum(channels);
        for (Counter counter :
                List.of(Counter.CONFIRM, Counter.RETURN_UNROUTABLE, Counter.DROP_UNROUTABLE, Counter.GET_EMPTY)) {
            Count count = channelStats.counts().get(counter);
            if (count != null) {
                counts.put(counter, count);
            }
        }
        return new MessageStats(counts);
    }

    /** Returns a copy of the report in which totals replace the per-object lists. */
    static NodeReport summarize(NodeReport report) {
        List<QueueReport> queues = report.queues() == null ? List.of() : report.queues();
        List<ChannelView> channels = report.channels() == null ? List.of() : report.channels();
        List<MessageStats> stats = new ArrayList<>();
        channels.forEach(channel -> {
            if (channel.messageStats() != null) {
                stats.add(channel.messageStats());
            }
        });
        NodeTotals totals = new NodeTotals(
                queueTotals(queues),
                combinedStats(queues, stats),
                report.connections() == null ? 0 : report.connections().size(),
                channels.size(),
                report.consumers() == null ? 0 : report.consumers().size());
        return new NodeReport(
                report.node(),
                /* queues= */ null,
                /* owners= */ null,
                /* connections= */ null,
                /* channels= */ null,
                /* consumers= */ null,
                /* traffic= */ null,
                report.figures(),
                report.churn(),
                report.counters(),
                report.memory(),
                /* exchanges= */ null,
                report.version(),
                report.isPaused(),
                totals,
                /* faults= */ null,
                /* setAside= */ null,
                report.links());
    }

    /** Merges the queue reports of each vhost into one, which has an empty name and summed lengths and counters. */
    static List<QueueReport> byVhost(List<QueueReport> queues) {
        List<QueueReport> sums = new ArrayList<>();
        queues.stream()
                .collect(Collectors.groupingBy(QueueReport::vhost))
                .forEach((vhost, vhostQueues) -> sums.add(new QueueReport(
                        vhost,
                        "",
                        QueueFigures.of(queueTotals(vhostQueues)),
                        sumQueueStats(vhostQueues),
                        /* idleSince= */ null,
                        Set.of(),
                        /* exclusiveConsumerTag= */ null,
                        List.of(),
                        /* headTimestamp= */ null,
                        /* activity= */ null)));
        return sums;
    }

    /** Sums the totals of all nodes. */
    public static NodeTotals sum(List<NodeReport> reports) {
        NodeTotals sum = new NodeTotals(queueTotals(List.of()), new MessageStats(Map.of()), 0, 0, 0);
        for (NodeReport report : reports) {
            NodeTotals totals = report.totals();
            if (totals != null) {
                sum = new NodeTotals(
                        plus(sum.queues(), totals.queues()),
                        sum(List.of(sum.stats(), totals.stats())),
                        sum.connections() + totals.connections(),
                        sum.channels() + totals.channels(),
                        sum.consumers() + totals.consumers());
            }
        }
        return sum;
    }

    /** Sums the vhosts that the user can see. As in RabbitMQ, counts only that user's connections and channels. */
    public static NodeTotals visibleTo(String user, Predicate<String> isVisible, List<NodeReport> reports) {
        List<QueueReport> queues = flatten(reports, NodeReport::queues)
                .filter(queue -> isVisible.test(queue.vhost()))
                .toList();
        List<MessageStats> channelStats = flatten(reports, NodeReport::channels)
                .filter(channel -> isVisible.test(channel.vhost()))
                .map(ChannelView::messageStats)
                .filter(Objects::nonNull)
                .toList();
        return new NodeTotals(
                queueTotals(queues),
                combinedStats(queues, channelStats),
                (int) flatten(reports, NodeReport::connections)
                        .filter(connection -> connection.user().equals(user))
                        .count(),
                (int) flatten(reports, NodeReport::channels)
                        .filter(channel -> channel.user().equals(user))
                        .count(),
                (int) flatten(reports, NodeReport::consumers)
                        .map(ConsumerReport::view)
                        .filter(consumer -> isVisible.test(consumer.queue().vhost()))
                        .count());
    }

    private static <T> Stream<T> flatten(List<NodeReport> reports, Function<NodeReport, @Nullable List<T>> extractor) {
        return reports.stream().map(extractor).filter(Objects::nonNull).flatMap(List::stream);
    }

    private static QueueTotals plus(QueueTotals a, QueueTotals b) {
        return new QueueTotals(
                a.messages() + b.messages(),
                a.messagesRate().plus(b.messagesRate()),
                a.ready() + b.ready(),
                a.readyRate().plus(b.readyRate()),
                a.unacked() + b.unacked(),
                a.unackedRate().plus(b.unackedRate()));
    }

    public static QueueTotals queueTotals(List<QueueReport> queues) {
        List<QueueFigures> queueStats =
                withoutStores(queues).map(QueueReport::figures).toList();
        return new QueueTotals(
                sum(queueStats, QueueFigures::messages),
                sumRates(queueStats, QueueFigures::messagesRate),
                sum(queueStats, QueueFigures::ready),
                sumRates(queueStats, QueueFigures::readyRate),
                sum(queueStats, QueueFigures::unacked),
                sumRates(queueStats, QueueFigures::unackedRate));
    }

    /** Sums a counter, treating a missing value as 0. */
    public static <T> long sum(List<T> objects, Function<T, @Nullable Long> metric) {
        long sum = 0;
        for (T object : objects) {
            Long value = metric.apply(object);
            sum += value == null ? 0 : value;
        }
        return sum;
    }

    /** Like {@link #sum(List, Function)}, for rates. */
    public static <T> Rate sumRates(List<T> objects, Function<T, @Nullable Rate> metric) {
        Rate sum = Rate.ZERO;
        for (T object : objects) {
            Rate value = metric.apply(object);
            sum = value == null ? sum : sum.plus(value);
        }
        return sum;
    }

    static MessageStats sum(Collection<MessageStats> statsList) {
        Map<Counter, Count> sums = new EnumMap<>(Counter.class);
        for (MessageStats stats : statsList) {
            stats.counts().forEach((counter, count) -> sums.merge(counter, count, Count::plus));
        }
        return new MessageStats(sums);
    }
}
