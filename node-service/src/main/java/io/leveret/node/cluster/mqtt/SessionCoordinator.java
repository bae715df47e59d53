package io.leveret.node.cluster.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.model.Backoff;
import io.leveret.model.Causes;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.SessionRecord.State;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import io.leveret.node.runtime.Cancellable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides who owns each client id of a vhost, and when its will is published, while this node leads the session queue.
 *
 * <pre>
 * open ─► CONNECTED ─normal close─► deleted
 *           ├─abnormal close─► DISCONNECTED ─will delay─┬─► DUE ─targets confirm─► removed
 *           └─node is lost───► ORPHANED ─────grace time─┘
 * </pre>
 *
 * Each state is durable before it has an effect, so the next leader can continue from the records alone. An operation that fails is repeated from its start. Owned by the queue's executor. Holds a timer per pending will.
 */
final class SessionCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(SessionCoordinator.class);
    private static final long RETRY_MILLIS = 500;
    private static final Backoff WILL_POLL_NANOS =
            new Backoff(TimeUnit.MILLISECONDS.toNanos(2), TimeUnit.MILLISECONDS.toNanos(100));
    /** About a second, in which a will reaches all targets that are available. */
    private static final int MAX_WILL_POLLS = 15;

    private final MqttContext context;
    private final RequestSender sender;
    private final PublishBarrier barrier;
    private final CompactedQueue queue;
    private final KeyedSerializer<Boolean> operations;
    private final Map<String, Cancellable> timers = new HashMap<>();
    /** The active epochs that records are known to have. The end of one starts a scan. */
    private final Set<String> epochs = new HashSet<>();

    private int loadCount;
    private long servingSinceMillis;
    private boolean needsScan;
    private boolean isScanning;

    SessionCoordinator(MqttContext context, RequestSender sender, PublishBarrier barrier, CompactedQueue queue) {
        this.context = context;
        this.sender = sender;
        this.barrier = barrier;
        this.queue = queue;
        this.operations = new KeyedSerializer<>(queue.executor());
    }

    /** Completes with false if the queue has no room for the client. */
    CompletionStage<Boolean> open(MqttRequest.Open request) {
        String clientId = request.clientId();
        SessionRecord.Owner owner = request.record().owner();
        byte[] value = request.record().encode();
        return submit(clientId, owner, 2L * value.length, previous -> {
            if (!context.isActive(owner.epoch())) {
                throw new QueueUnavailableException("the connection epoch has ended");
            } else if (previous != null && previous.owner().equals(owner)) {
                return queue.whenDurable().thenApply(ignored -> true);
            } else if (!queue.checkCapacity(clientId, value.length)) {
                return completedFuture(false);
            }
            return (previous == null ? completedFuture(true) : displace(request, previous)).thenCompose(ignored -> {
                CompletionStage<Void> stored = queue.put(clientId, value);
                cancelTimer(clientId);
                epochs.add(owner.epoch());
                return stored.thenApply(done -> true);
            });
        });
    }

    /** Ends the previous connection, and publishes its will unless the new connection cancels it. */
    private CompletionStage<Boolean> displace(MqttRequest.Open request, SessionRecord previous) {
        if (previous.state() == State.CONNECTED) {
            return new OwnerEviction(context, sender, queue, previous).start().thenCompose(closure -> {
                // A retry of the evicted connection would evict its successor in turn.
                operations.cancel(request.clientId(), previous.owner());
                SessionRecord closed = apply(closure, previous);
                return closed != null && precedes(closed, request)
                        ? markDue(request.clientId(), closed, true)
                        : completedFuture(true);
            });
        } else if (previous.state() == State.DUE) {
            return publishWill(request.clientId(), true);
        }
        return precedes(previous, request) ? markDue(request.clientId(), previous, true) : completedFuture(true);
    }

    /** Whether the will of a closed connection must be published before the new one is accepted. */
    private boolean precedes(SessionRecord closed, MqttRequest.Open request) {
        return closed.state() == State.DUE
                || (closed.state() == State.DISCONNECTED && (request.isCleanStart() || closed.dueAtMillis() <= now()));
    }

    CompletionStage<Boolean> close(MqttRequest.Close request) {
        return submit(
                request.clientId(),
                request,
                0,
                record -> record != null
                                && record.state() == State.CONNECTED
                                && record.owner().equals(request.owner())
                        ? onClosed(request.clientId(), record, request.closure())
                        : queue.whenDurable().thenApply(ignored -> true));
    }

    private CompletionStage<Boolean> onClosed(String clientId, SessionRecord record, Closure closure) {
        SessionRecord closed = apply(closure, record);
        if (closed == null) {
            return queue.delete(clientId).thenApply(ignored -> true);
        }
        scheduleReview(clientId, closed.dueAtMillis() - now());
        return queue.put(clientId, closed.encode()).thenApply(ignored -> true);
    }

    private @Nullable SessionRecord apply(Closure closure, SessionRecord record) {
        return closure.applyTo(record, now(), context.willGraceMillis());
    }

    /** Looks for records that need a timer: those of an earlier leader, and those of an epoch that has ended. */
    void tick() {
        if (loadCount == 0 || !queue.isServing()) {
            servingSinceMillis = now();
        }
        needsScan |= epochs.removeIf(epoch -> !context.isActive(epoch)) || loadCount != queue.loadCount();
        loadCount = queue.loadCount();
        if (needsScan && !isScanning && queue.isServing()) {
            needsScan = false;
            isScanning = true;
            queue.scan(copy -> onScanned(copy.message()), () -> isScanning = false);
        }
    }

    private void onScanned(Message message) {
        if (message.body().length > 0) {
            SessionRecord record = SessionRecord.decode(message.body());
            if (isConnected(record)) {
                epochs.add(record.owner().epoch());
            } else if (!timers.containsKey(message.routingKey())) {
                scheduleReview(message.routingKey(), 0);
            }
        }
    }

    private boolean isConnected(SessionRecord record) {
        return record.state() == State.CONNECTED
                && context.isActive(record.owner().epoch());
    }

    private void scheduleReview(String clientId, long delayMillis) {
        cancelTimer(clientId);
        if (!queue.isClosed()) {
            timers.put(
                    clientId,
                    queue.executor()
                            .schedule(() -> review(clientId), TimeUnit.MILLISECONDS.toNanos(Math.max(0, delayMillis))));
        }
    }

    private void cancelTimer(String clientId) {
        Cancellable timer = timers.remove(clientId);
        if (timer != null) {
            timer.cancel();
        }
    }

    private void review(String clientId) {
        timers.remove(clientId);
        submit(clientId, new Object(), 0, record -> advance(clientId, record));
    }

    /** Takes the next step for a client that is gone. */
    private CompletionStage<Boolean> advance(String clientId, @Nullable SessionRecord record) {
        if (record == null || isConnected(record)) {
            return completedFuture(true);
        } else if (record.state() == State.CONNECTED) {
            return new OwnerEviction(context, sender, queue, record)
                    .start()
                    .thenCompose(closure -> onClosed(clientId, record, closure));
        } else if (record.state() == State.DUE) {
            return publishWill(clientId, false);
        }
        // The grace time counts only while the client could have returned.
        long dueAtMillis = record.state() == State.ORPHANED
                ? Math.max(record.dueAtMillis(), servingSinceMillis + context.willGraceMillis())
                : record.dueAtMillis();
        if (dueAtMillis <= now()) {
            return markDue(clientId, record, false);
        }
        scheduleReview(clientId, dueAtMillis - now());
        return completedFuture(true);
    }

    private CompletionStage<Boolean> markDue(String clientId, SessionRecord record, boolean hasReturned) {
        return queue.put(clientId, record.with(State.DUE, now()).encode())
                .thenCompose(ignored -> publishWill(clientId, hasReturned));
    }

    /**
     * Sends a due will as a dead letter, which its targets deduplicate, and refuse from a former leader. If the client has returned, completes only when the will can no longer arrive after that client's next messages.
     */
    private CompletionStage<Boolean> publishWill(String clientId, boolean hasReturned) {
        return queue.whenDurable()
                .thenCompose(ignored -> {
                    queue.deadLetter(clientId);
                    Runnable onDone = barrier.track();
                    return awaitWill(clientId, false).whenComplete((hasLeft, failure) -> onDone.run());
                })
                .thenCompose(hasLeft -> hasLeft || !hasReturned ? completedFuture(true) : awaitWill(clientId, true));
    }

    /** Completes with true once the will has left. Unless it is withdrawing, completes with false after a second. */
    private CompletionStage<Boolean> awaitWill(String clientId, boolean isWithdrawing) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        pollWill(clientId, isWithdrawing, 0, result);
        return result;
    }

    private void pollWill(String clientId, boolean isWithdrawing, int polls, CompletableFuture<Boolean> result) {
        if (!queue.isServing()) {
            result.completeExceptionally(QueueUnavailableException.leaderChanged());
            return;
        }
        if (isWithdrawing) {
            // A subscriber without a leader must not lock the client out, nor learn later that it is offline.
            queue.withdrawIfBlocked(clientId);
        }
        boolean hasLeft = queue.find(clientId) == null;
        if (hasLeft || (!isWithdrawing && polls >= MAX_WILL_POLLS)) {
            result.complete(hasLeft);
        } else {
            queue.executor()
                    .schedule(() -> pollWill(clientId, isWithdrawing, polls + 1, result), WILL_POLL_NANOS.delay(polls));
        }
    }

    /** Runs an operation on the client's current record. After a failure, a review completes what it may have left. */
    private CompletionStage<Boolean> submit(
            String clientId,
            Object id,
            long bytes,
            Function<@Nullable SessionRecord, CompletionStage<Boolean>> operation) {
        LiveMessage stored = queue.find(clientId);
        return operations
                .submit(clientId, id, bytes + (stored == null ? 0 : stored.bytes()), () -> {
                    queue.requireServing();
                    LiveMessage entry = queue.find(clientId);
                    return queue.read(entry == null ? List.of() : List.of(entry))
                            .thenCompose(copies -> operation.apply(
                                    copies.isEmpty()
                                            ? null
                                            : SessionRecord.decode(
                                                    copies.get(0).message().body())));
                })
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        onFailure(clientId, Causes.unwrap(failure));
                    }
                });
    }

    private void onFailure(String clientId, Throwable cause) {
        if (!(cause instanceof QueueUnavailableException)) {
            LOG.error("failed to update an MQTT session", cause);
        }
        if (queue.find(clientId) != null) {
            scheduleReview(clientId, RETRY_MILLIS);
        }
    }

    private long now() {
        return context.clock().currentTimeMillis();
    }

    void shutdown() {
        timers.values().forEach(Cancellable::cancel);
        timers.clear();
    }
}
