package io.leveret.node.cluster.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.model.Backoff;
import io.leveret.node.broker.mqtt.SessionKeys;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.SessionRecord.State;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Sends due wills as dead letters, which their targets deduplicate, and refuse from a former leader. A dead letter
 * leaves the queue, so the will first moves from the client's record to a key of its own. Without the feature flag,
 * the record itself is the dead letter. Owned by the executor of the session queue.
 */
final class WillPublisher {
    private static final Backoff POLL_NANOS =
            new Backoff(TimeUnit.MILLISECONDS.toNanos(2), TimeUnit.MILLISECONDS.toNanos(100));
    /** About a second, in which a will reaches all targets that are available. */
    private static final int MAX_POLLS = 15;

    private final MqttContext context;
    private final PublishBarrier barrier;
    private final CompactedQueue queue;
    private final SessionTable table;

    WillPublisher(MqttContext context, PublishBarrier barrier, CompactedQueue queue, SessionTable table) {
        this.context = context;
        this.barrier = barrier;
        this.queue = queue;
        this.table = table;
    }

    /**
     * Publishes the will of a record, and completes when its available targets have it.
     *
     * @param isReplaced whether the caller will overwrite the record
     */
    CompletionStage<Void> publish(String clientId, SessionRecord record, boolean isReplaced) {
        SessionRecord due =
                new SessionRecord(record.owner(), State.DUE, context.clock().currentTimeMillis(), record.will());
        if (record.state() == State.DUE || (record.session() == null && !context.storesSessions())) {
            if (record.state() != State.DUE) {
                table.writeRecord(clientId, due);
            }
            return send(clientId, false)
                    .thenCompose(ignored -> isReplaced ? send(clientId, true) : completedFuture(null));
        }
        // While the record is MOVING, the other key holds nothing but an unsent copy, so the move can be repeated.
        CompletionStage<Void> vacated = record.state() == State.MOVING ? completedFuture(null) : withdraw(clientId);
        return vacated.thenCompose(ignored -> {
            table.writeRecord(clientId, record.with(State.MOVING, 0));
            queue.put(SessionKeys.will(clientId), due.encode());
            table.writeRecord(clientId, record.withoutWill());
            return resume(clientId);
        });
    }

    /** Whether a will that has moved still waits for a target. */
    boolean isPublishing(String clientId) {
        return queue.find(SessionKeys.will(clientId)) != null;
    }

    /** Continues to publish a will that has moved, if there is one. The record must not be {@code MOVING}. */
    CompletionStage<Void> resume(String clientId) {
        return send(SessionKeys.will(clientId), false);
    }

    /**
     * Completes when a will that has moved can no longer arrive. Its unavailable targets never get it, because they must
     * neither lock the client out, nor learn later that it is offline.
     */
    CompletionStage<Void> withdraw(String clientId) {
        return send(SessionKeys.will(clientId), true);
    }

    /** Completes once the will has left or, unless it is withdrawing, after a second. */
    private CompletionStage<Void> send(String key, boolean isWithdrawing) {
        if (queue.find(key) == null) {
            return completedFuture(null);
        }
        return queue.whenDurable().thenCompose(ignored -> {
            queue.deadLetter(key);
            CompletableFuture<Void> result = new CompletableFuture<>();
            if (!isWithdrawing) {
                Runnable onDone = barrier.track();
                result.whenComplete((done, failure) -> onDone.run());
            }
            poll(key, isWithdrawing, 0, result);
            return result;
        });
    }

    private void poll(String key, boolean isWithdrawing, int polls, CompletableFuture<Void> result) {
        if (!queue.isServing()) {
            result.completeExceptionally(QueueUnavailableException.leaderChanged());
            return;
        }
        if (isWithdrawing) {
            queue.withdrawIfBlocked(key);
        }
        if (queue.find(key) == null || (!isWithdrawing && polls >= MAX_POLLS)) {
            result.complete(null);
        } else {
            queue.executor().schedule(() -> poll(key, isWithdrawing, polls + 1, result), POLL_NANOS.delay(polls));
        }
    }
}
