package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs failovers on the node that takes over, and repeats on every node which queues are incomplete. Any thread; the reminder is
 * owned by its executor. Bound: a line for each kind of promotion and former leader in a command, however many queues it has.
 */
public final class SafetyLog implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(SafetyLog.class);
    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int NAMED_MAX = 5;

    private final MetadataStore store;
    private final SerialExecutor executor;

    private record Failover(Promotion.Kind kind, @Nullable NodeName from) {}

    private SafetyLog(MetadataStore store, SerialExecutor executor) {
        this.store = store;
        this.executor = executor;
    }

    /** It ends with the executor. */
    public static void start(MetadataStore store, SerialExecutor executor) {
        SafetyLog log = new SafetyLog(store, executor);
        store.addListener(log);
        executor.execute(() -> executor.schedule(log::remind, REMINDER_NANOS));
    }

    @Override
    public void changed(ClusterDelta delta, ClusterImage image) {
        ClusterNode self = image.node(store.localNode());
        // A starting node replays entries from before its boot.
        if (!delta.promotions().isEmpty() && self != null && self.boot() == store.boot()) {
            delta.promotions().stream()
                    .filter(each -> each.to() == null || self.name().equals(each.to()))
                    .collect(Collectors.groupingBy(
                            each -> new Failover(each.kind(), each.from()),
                            Collectors.mapping(Promotion::queue, Collectors.toList())))
                    .forEach((failover, queues) -> log(failover, named(queues)));
        }
    }

    private static void log(Failover failover, String queues) {
        String from = Objects.toString(failover.from(), "the former leader");
        switch (failover.kind()) {
            case CLEAN -> LOG.info("failover from {} to a synchronised mirror: this node now leads {}", from, queues);
            case RECOVERED -> LOG.info("this node now leads {}, with the messages on its disk", queues);
            case UNCLEAN, FORCED ->
                LOG.warn(
                        "unclean promotion: this node now leads {} without being synchronised. Older messages return with {}: keep its disk",
                        queues,
                        from);
            case NONE -> LOG.warn("no replica may lead {} until {} returns", queues, from);
            default -> LOG.debug("this node now leads {}, as planned", queues);
        }
    }

    private void remind() {
        executor.schedule(this::remind, REMINDER_NANOS);
        new Safety(store.cluster())
                .incomplete()
                .forEach((node, queues) -> LOG.warn(
                        "incomplete: {} may lack messages that only {} has. Start that node, and keep its disk",
                        named(queues),
                        node));
    }

    private static String named(List<QueueName> queues) {
        String first = queues.stream().limit(NAMED_MAX).map(QueueName::toString).collect(Collectors.joining(", "));
        return queues.size() == 1
                ? "queue " + first
                : queues.size() + " queues (" + first + (queues.size() > NAMED_MAX ? ", ...)" : ")");
    }
}
