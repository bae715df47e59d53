package io.leveret.node.server.coordination;

import io.leveret.model.QueueName;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.QueuePause;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Resumes paused queues at their end time. Every node checks, and the Raft leader proposes the change. The queues of a
 * passive vhost are resumed by the active cluster. No timer runs unless a pause has an end time. Owned by its executor.
 */
public final class PauseExpiryMonitor implements AutoCloseable {
    /** Bounds the delay after the wall clock jumps, the Raft leader changes, or a proposal fails. */
    private static final long CHECK_INTERVAL_MILLIS = 1_000;

    private static final int MAX_PENDING_PROPOSALS = 1_000;

    private final MetadataStore store;
    private final Timeline timeline;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final Set<QueueName> pending = new HashSet<>();
    private boolean isScheduled;
    private volatile boolean isClosed;

    public PauseExpiryMonitor(MetadataStore store, Timeline timeline, SerialExecutor executor, NodeClock clock) {
        this.store = store;
        this.timeline = timeline;
        this.executor = executor;
        this.clock = clock;
    }

    public void start() {
        MetadataListener listener = (delta, image) -> {
            if (delta.isReload() || delta.definitions().hasParameters()) {
                executor.execute(() -> scheduleCheck(0));
            }
        };
        store.addListener(listener);
        executor.execute(() -> scheduleCheck(0));
    }

    private void scheduleCheck(long delayMillis) {
        if (!isScheduled && !isClosed) {
            isScheduled = true;
            executor.schedule(this::resumeExpired, TimeUnit.MILLISECONDS.toNanos(delayMillis));
        }
    }

    private void resumeExpired() {
        isScheduled = false;
        DefinitionsImage image = store.image();
        long now = clock.currentTimeMillis();
        long nextCheck = QueuePause.INDEFINITE;
        for (Map.Entry<QueueName, QueuePause> entry : image.pauses().entrySet()) {
            QueueName queue = entry.getKey();
            QueuePause pause = entry.getValue();
            if (pause.untilMillis() > now) {
                nextCheck = Math.min(nextCheck, pause.untilMillis());
            } else {
                nextCheck = Math.min(nextCheck, now + CHECK_INTERVAL_MILLIS);
                if (!isClosed
                        && store.isRaftLeader()
                        && image.role(queue.vhost()) != VhostReplicationState.Role.PASSIVE) {
                    resume(queue, pause);
                }
            }
        }
        if (nextCheck != QueuePause.INDEFINITE) {
            scheduleCheck(Math.min(nextCheck - now, CHECK_INTERVAL_MILLIS));
        }
    }

    private void resume(QueueName queue, QueuePause pause) {
        if (pending.size() >= MAX_PENDING_PROPOSALS || !pending.add(queue)) {
            return;
        }
        store.submit(new DefinitionChange.ResumeQueue(queue, pause)).whenComplete((outcome, failure) -> {
            if (failure == null && outcome.kind() == Outcome.Kind.UPDATED) {
                timeline.recordOperation(
                        new TimelineEntry.Action(
                                "resume deliveries of", "queue", queue.vhost().value(), queue.value()),
                        "The pause reached its end time.");
            }
            executor.execute(() -> pending.remove(queue));
        });
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
