package io.leveret.node.server.lifecycle;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import io.leveret.node.cluster.safety.DepartureForecast;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Pause;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a planned stop while this node has the only complete copy of a queue and a mirror is synchronising. It does
 * not wait for mirrors that are down or need manual synchronisation. Blocking, and not thread-safe.
 */
public final class SyncBeforeStop {
    private static final Logger LOG = LoggerFactory.getLogger(SyncBeforeStop.class);
    private static final long POLL_MILLIS = 100;

    private final MetadataStore store;
    private final LocalReplicas replicas;
    private final NodeClock clock;

    public SyncBeforeStop(MetadataStore store, LocalReplicas replicas, NodeClock clock) {
        this.store = store;
        this.replicas = replicas;
        this.clock = clock;
    }

    public void await(Duration timeout) throws InterruptedException {
        long deadline = clock.nanoTime() + timeout.toNanos();
        QueueName lastLogged = null;
        try {
            for (QueueName queue = findQueueToAwait(deadline); queue != null; queue = findQueueToAwait(deadline)) {
                if (clock.nanoTime() - deadline >= 0) {
                    LOG.warn(
                            "stopping although no mirror of queue {} is in sync: LEVERET_STOP_SYNC_SECONDS has elapsed",
                            queue);
                    return;
                }
                if (!queue.equals(lastLogged)) {
                    LOG.info("shutdown waits until a mirror of {} is in sync", queue);
                    lastLogged = queue;
                }
                Pause.sleepMillis(POLL_MILLIS);
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("stopping without knowing whether the mirrors are in sync: {}", Causes.describe(e));
        }
    }

    /** Returns a queue whose synchronisation should delay the stop, or null. */
    private @Nullable QueueName findQueueToAwait(long deadline)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!store.hasMajority()) {
            return null;
        }
        NodeName self = store.localNode();
        for (QueueCondition condition : new DepartureForecast(
                        store.cluster(), DepartureForecast.Departure.STOP, List.of(self))
                .mirrorCriticalQueues()) {
            QueueName queue = condition.placement().queue();
            if (condition.placement().isLedBy(self)
                    && condition.hasLiveMirror()
                    && (condition.isSyncAutomatic() || isSynchronising(queue, deadline))) {
                return queue;
            }
        }
        return null;
    }

    private boolean isSynchronising(QueueName queue, long deadline)
            throws InterruptedException, ExecutionException, TimeoutException {
        ReplicationStatus status =
                replicas.status(queue).toCompletableFuture().get(deadline - clock.nanoTime(), TimeUnit.NANOSECONDS);
        return status != null && status.mirrors().stream().anyMatch(ReplicationStatus.Mirror::isSynchronising);
    }
}
