package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.DiskLoss;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs failovers on the node that takes over, and lost disks on every node. Periodically warns about queues that may lack messages. Queues with
 * the same kind of promotion and the same former leader share one log line. Thread-safe.
 */
public final class SafetyLog implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(SafetyLog.class);
    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Delay of the first warning after a failover, which gives new leaders time to count their missing messages. */
    private static final long FIRST_REMINDER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int MAX_LISTED = 5;

    private final MetadataStore store;
    private final MissingMessageCounter counter;
    private final SerialExecutor executor;
    private @Nullable Cancellable reminder;

    /** Estimates how many messages a local leader is missing; 0 if unknown. */
    public interface MissingMessageCounter {
        CompletionStage<Long> count(QueueName queue);
    }

    /** @param sources the nodes that may have messages which the new leader lacks */
    private record Failover(Promotion.Kind kind, @Nullable NodeName from, List<NodeName> sources) {}

    private SafetyLog(MetadataStore store, MissingMessageCounter counter, SerialExecutor executor) {
        this.counter = counter;
        this.store = store;
        this.executor = executor;
    }

    /** Starts logging failovers. The periodic warnings stop when the executor shuts down. */
    public static void start(MetadataStore store, MissingMessageCounter counter, SerialExecutor executor) {
        SafetyLog log = new SafetyLog(store, counter, executor);
        store.addListener(log);
        executor.execute(() -> log.scheduleReminder(REMINDER_NANOS));
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        ClusterNode self = image.node(store.localNode());
        // Ignore failovers from before this process started, which are replayed from the metadata log at startup.
        if (self == null
                || self.boot() != store.boot()
                || (delta.promotions().isEmpty() && delta.nodes().isEmpty())) {
            return;
        }
        List<DiskLoss> losses = DiskLoss.in(delta, image);
        logLosses(losses, image);
        if (!delta.promotions().isEmpty()) {
            Set<QueueName> lost = losses.stream().map(DiskLoss::queue).collect(Collectors.toSet());
            delta.promotions().stream()
                    .filter(promotion -> promotion.to() == null || self.name().equals(promotion.to()))
                    .filter(promotion -> !lost.contains(promotion.queue()))
                    .collect(Collectors.groupingBy(
                            promotion -> new Failover(promotion.kind(), promotion.from(), sources(promotion, image)),
                            Collectors.mapping(Promotion::queue, Collectors.toList())))
                    .forEach((failover, queues) -> log(failover, describeQueues(queues)));
            executor.execute(() -> scheduleReminder(FIRST_REMINDER_NANOS));
        }
    }

    private static void logLosses(List<DiskLoss> losses, ClusterImage image) {
        losses.stream()
                .collect(Collectors.groupingBy(
                        DiskLoss::isCertain, Collectors.mapping(DiskLoss::queue, Collectors.toList())))
                .forEach((isCertain, queues) -> {
                    NodeName node = losses.get(0).node();
                    String cause = DiskLoss.describeCause(image, node);
                    if (isCertain) {
                        LOG.warn(
                                "the messages of {} are lost: their only replica was on {}, which {}",
                                describeQueues(queues),
                                node,
                                cause);
                    } else {
                        LOG.warn(
                                "{} may have lost messages: those that only {} had are gone, because it {}",
                                describeQueues(queues),
                                node,
                                cause);
                    }
                });
    }

    /** Returns the nodes whose replicas await a merge, except those that were never in sync, such as a wiped one. */
    private static List<NodeName> sources(Promotion promotion, ClusterImage image) {
        QueuePlacement queue = image.placement(promotion.queue());
        return queue == null
                ? List.of()
                : queue.replicas().stream()
                        .filter(replica -> replica.isAbandoned() && replica.leftAt() > 0)
                        .map(Replica::node)
                        .toList();
    }

    private static void log(Failover failover, String queues) {
        String from = Objects.toString(failover.from(), "the former leader");
        switch (failover.kind()) {
            case CLEAN -> LOG.info("failover from {} to a synchronised mirror: this node now leads {}", from, queues);
            case RECOVERED -> LOG.info("this node now leads {}, with the messages on its disk", queues);
            case UNCLEAN, FORCED ->
                LOG.warn(
                        "unclean promotion: this node now leads {} without being synchronised. {}",
                        queues,
                        describeSources(failover.sources()));
            case NONE -> LOG.warn("no replica may lead {} until {} returns", queues, from);
            default -> LOG.debug("this node now leads {}, as planned", queues);
        }
    }

    private static String describeSources(List<NodeName> nodes) {
        return nodes.isEmpty()
                ? "No complete replica is left, so any messages that the remaining ones lack are lost"
                : "Older messages may return with "
                        + nodes.stream().map(NodeName::value).collect(Collectors.joining(" and "))
                        + (nodes.size() == 1 ? ": keep its disk" : ": keep their disks");
    }

    private void scheduleReminder(long nanos) {
        if (reminder != null) {
            reminder.cancel();
        }
        reminder = executor.schedule(this::logReminder, nanos);
    }

    private void logReminder() {
        scheduleReminder(REMINDER_NANOS);
        ClusterImage image = store.cluster();
        new SafetyAnalysis(image).incompleteQueuesByNode().forEach((node, incomplete) -> {
            List<QueueName> queues = incomplete.stream()
                    .filter(queue -> shouldReport(image.placement(queue)))
                    .toList();
            if (!queues.isEmpty()) {
                describeMissing(queues)
                        .thenAccept(missingCount -> LOG.warn(
                                "incomplete: {} older messages of {} may be only on {}. Start that node, and keep its disk",
                                missingCount,
                                describeQueues(queues),
                                node));
            }
        });
    }

    /** Whether this node logs warnings for the queue: its leader does, or every node if it has no leader. */
    private boolean shouldReport(@Nullable QueuePlacement queue) {
        return queue != null && (queue.leader() == null || queue.isLedBy(store.localNode()));
    }

    private CompletionStage<String> describeMissing(List<QueueName> queues) {
        List<CompletableFuture<Long>> futures = queues.stream()
                .map(queue -> counter.count(queue).exceptionally(failure -> 0L).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(ignored -> {
                    LongSummaryStatistics counts =
                            futures.stream().mapToLong(CompletableFuture::join).summaryStatistics();
                    if (counts.getSum() == 0) {
                        return "an unknown number of";
                    }
                    return (counts.getMin() == 0 ? "at least " : "about ") + counts.getSum();
                });
    }

    private static String describeQueues(List<QueueName> queues) {
        String names =
                queues.stream().limit(MAX_LISTED).map(QueueName::toString).collect(Collectors.joining(", "));
        return queues.size() == 1
                ? "queue " + names
                : queues.size() + " queues (" + names + (queues.size() > MAX_LISTED ? ", ...)" : ")");
    }
}
