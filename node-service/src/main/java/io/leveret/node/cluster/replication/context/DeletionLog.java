package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataListener;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Logs queues and exchanges that are deleted implicitly. Deletions caused by a node's departure are logged on every
 * running node, and later follow-up deletions on the queue's leader. The log encoder replaces control characters in
 * names. Thread-safe. Logs at most one line per metadata command, naming up to {@link #MAX_NAMES} queues and as many
 * exchanges.
 */
public final class DeletionLog implements MetadataListener {
    static final int MAX_NAMES = 20;

    /** The reason for which a local leader has proposed a deletion. */
    public enum Cause {
        CONSUMERS_LOST,
        EXPIRED
    }

    private final NodeName self;
    private final long boot;
    private final Consumer<String> log;
    /** Causes of the deletions that local leaders have proposed, by queue incarnation. */
    private final Map<Long, Cause> expected = new ConcurrentHashMap<>();

    DeletionLog(NodeName self, long boot, Consumer<String> log) {
        this.self = self;
        this.boot = boot;
        this.log = log;
    }

    public void expect(long incarnation, Cause cause) {
        expected.put(incarnation, cause);
    }

    /** Discards the expected deletion of a queue. Must be called when this node stops leading it. */
    public void cancel(long incarnation) {
        expected.remove(incarnation);
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        List<QueueDefinition> queues = delta.definitions().queuesDeleted();
        List<ExchangeDefinition> exchanges = delta.definitions().exchangesDeleted();
        if ((queues.isEmpty() && exchanges.isEmpty()) || isReplay(image)) {
            return;
        }
        if (!delta.nodes().isEmpty()) {
            logDeletions(describeNodes(delta, image), queues, exchanges);
            return;
        }
        Set<QueueName> orphaned = deletedBy(Cause.CONSUMERS_LOST, delta);
        if (!orphaned.isEmpty()) {
            logDeletions(
                    "consumers were lost in a node failure or partition, and none has returned",
                    queues.stream()
                            .filter(queue -> orphaned.contains(queue.name()))
                            .toList(),
                    exchanges);
        } else if (!exchanges.isEmpty() && !deletedBy(Cause.EXPIRED, delta).isEmpty()) {
            logDeletions("the last bound queues have expired", List.of(), exchanges);
        }
    }

    /** Whether the metadata change predates this process, and is only being replayed from the log at startup. */
    private boolean isReplay(ClusterImage image) {
        ClusterNode localNode = image.node(self);
        return localNode == null || localNode.boot() != boot;
    }

    private Set<QueueName> deletedBy(Cause cause, ClusterDelta delta) {
        Set<QueueName> names = new HashSet<>();
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            if (change.after() == null && expected.get(change.incarnation()) == cause) {
                names.add(change.queue());
            }
        }
        return names;
    }

    private static String describeNodes(ClusterDelta delta, ClusterImage image) {
        return delta.nodes().stream()
                .sorted()
                .map(node -> "node " + node + " " + describe(image.node(node)))
                .collect(Collectors.joining(" and "));
    }

    private static String describe(@Nullable ClusterNode node) {
        if (node == null) {
            return "was removed";
        }
        return node.isLive() ? "has restarted" : "is down";
    }

    private void logDeletions(String cause, List<QueueDefinition> queues, List<ExchangeDefinition> exchanges) {
        // List exclusive queues last, because they are numerous and least likely to be missed.
        List<QueueDefinition> sorted = queues.stream()
                .sorted(Comparator.comparing(QueueDefinition::isExclusive))
                .toList();
        log.accept(Stream.of(
                        formatList("queue", sorted, queue -> queue.name() + " (" + kind(queue) + ")"),
                        formatList("exchange", exchanges, exchange -> exchange.name() + " (" + kind(exchange) + ")"))
                .filter(list -> !list.isEmpty())
                .collect(Collectors.joining("; and ", cause + ", which deleted ", "")));
    }

    private static <T> String formatList(String noun, List<T> items, Function<T, String> formatter) {
        if (items.isEmpty()) {
            return "";
        }
        return items.size() + " " + noun + (items.size() == 1 ? ": " : "s: ")
                + items.stream().limit(MAX_NAMES).map(formatter).collect(Collectors.joining(", "))
                + (items.size() > MAX_NAMES ? ", and " + (items.size() - MAX_NAMES) + " more" : "");
    }

    private static String kind(QueueDefinition queue) {
        return queue.isExclusive() ? "exclusive" : kind(queue.isDurable(), queue.isAutoDelete());
    }

    private static String kind(ExchangeDefinition exchange) {
        return kind(exchange.isDurable(), exchange.isAutoDelete());
    }

    private static String kind(boolean isDurable, boolean isAutoDelete) {
        return (isDurable ? "durable" : "non-durable") + (isAutoDelete ? ", auto-delete" : "");
    }
}
