package io.leveret.node.cluster.mqtt;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.MqttQueues;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalLeader;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Passes requests to the compacted queues that this node leads, and runs a coordinator for each session queue. Thread-safe. */
final class LeaderDispatcher {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final MqttContext context;
    private final RequestSender sender;
    private final PublishBarrier barrier;
    private final SerialExecutor executor;
    private final Map<CompactedQueue, SessionCoordinator> coordinators = new ConcurrentHashMap<>();
    /** The session queues that have a timer. Owned by the executor. */
    private final Set<QueueName> watched = new HashSet<>();

    LeaderDispatcher(MqttContext context, RequestSender sender, PublishBarrier barrier) {
        this.context = context;
        this.sender = sender;
        this.barrier = barrier;
        this.executor = context.loops().all().get(0);
    }

    /** Runs the action on the queue's executor. Fails with {@link QueueUnavailableException} unless this node leads it. */
    <T> CompletionStage<T> onQueue(QueueName name, Function<CompactedQueue, CompletionStage<T>> action) {
        LocalLeader leader = context.replicas().leader(name, QueueUnavailableException.LEADER_CHANGED);
        return leader.call(leadership -> leadership.driver().store() instanceof CompactedQueue queue
                ? action.apply(queue)
                : CompletableFuture.failedFuture(QueueUnavailableException.leaderChanged()));
    }

    <T> CompletionStage<T> onCoordinator(VhostName vhost, Function<SessionCoordinator, CompletionStage<T>> action) {
        return onQueue(
                MqttQueues.sessions(vhost),
                queue -> action.apply(coordinators.computeIfAbsent(queue, key -> startCoordinator(vhost, key))));
    }

    private SessionCoordinator startCoordinator(VhostName vhost, CompactedQueue queue) {
        SessionCoordinator coordinator = new SessionCoordinator(context, sender, barrier, vhost, queue);
        queue.executor().execute(() -> tick(queue, coordinator));
        return coordinator;
    }

    private void tick(CompactedQueue queue, SessionCoordinator coordinator) {
        if (queue.isClosed()) {
            coordinators.remove(queue);
        } else {
            queue.executor().schedule(() -> tick(queue, coordinator), TICK_NANOS);
            coordinator.tick();
        }
    }

    /** Keeps a coordinator running for as long as this node leads the session queue, since wills are due without a request. */
    void watch(QueueName queue) {
        executor.execute(() -> {
            if (watched.add(queue)) {
                poll(queue);
            }
        });
    }

    /** Repeats, because a leadership starts after its placement is applied, and again after a promotion of the vhost. */
    private void poll(QueueName queue) {
        QueuePlacement placement = context.store().cluster().placement(queue);
        if (placement == null || !placement.isLedBy(context.store().localNode())) {
            watched.remove(queue);
        } else {
            onCoordinator(queue.vhost(), coordinator -> CompletableFuture.completedFuture(true));
            executor.schedule(() -> poll(queue), TICK_NANOS);
        }
    }
}
