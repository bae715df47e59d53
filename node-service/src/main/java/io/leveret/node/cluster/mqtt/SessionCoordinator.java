package io.leveret.node.cluster.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.model.Causes;
import io.leveret.model.VhostName;
import io.leveret.node.broker.mqtt.SessionKeys;
import io.leveret.node.broker.mqtt.SessionLifetime.Previous;
import io.leveret.node.broker.mqtt.SessionLifetime.Status;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.SessionRecord.State;
import io.leveret.node.broker.mqtt.StoredSession;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides who owns each client id of a vhost, when its will is published, and when its session ends, while this node
 * leads the session queue.
 *
 * <pre>
 * open ─► CONNECTED ─normal close────────────────────────────────────► DISCONNECTED, ─expiry─► deleted
 *           ├─abnormal close─► DISCONNECTED ─will delay─┬─► MOVING ─►  without a will
 *           ├─node is lost───► ORPHANED ─────grace time─┘
 *           └─refused────────► the state before the open
 * </pre>
 *
 * Each state is durable before it has an effect, so the next leader can continue from the records alone. An operation
 * that fails is repeated from its start. Owned by the queue's executor. Holds a review time per disconnected client.
 */
final class SessionCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(SessionCoordinator.class);
    private static final long RETRY_MILLIS = 500;
    private static final long MAX_QUEUE_POLL_MILLIS = 60_000;
    /** Leaves most of the serializer's capacity to the clients. */
    private static final int MAX_CONCURRENT_REVIEWS = 2048;
    /** A known client with a record of this size may connect although the queue is full. */
    private static final int SMALL_RECORD_BYTES = 4 << 10;

    private final MqttContext context;
    private final RequestSender sender;
    private final VhostName vhost;
    private final CompactedQueue queue;
    private final SessionTable table;
    private final WillPublisher wills;
    private final SessionUpdater updater;
    private final SessionEvictor evictor;
    private final KeyedSerializer operations;
    private final ReviewSchedule reviews = new ReviewSchedule();
    /** The active epochs that records are known to have. The end of one starts a scan. */
    private final Set<String> epochs = new HashSet<>();

    private int loadCount;
    private int runningReviews;
    private long servingSinceMillis;
    private boolean needsScan;
    private boolean isScanning;

    SessionCoordinator(
            MqttContext context, RequestSender sender, PublishBarrier barrier, VhostName vhost, CompactedQueue queue) {
        this.context = context;
        this.sender = sender;
        this.vhost = vhost;
        this.queue = queue;
        this.table = new SessionTable(queue);
        this.wills = new WillPublisher(context, barrier, queue, table);
        this.updater = new SessionUpdater(context, queue, table, wills);
        this.evictor = new SessionEvictor(context, vhost, queue, table);
        this.operations = new KeyedSerializer(queue.executor());
        this.servingSinceMillis = now();
    }

    CompletionStage<OpenResult> open(MqttRequest.Open request) {
        String clientId = request.clientId();
        SessionRecord.Owner owner = request.record().owner();
        int bytes = request.record().encode().length;
        return submit(clientId, owner, 2L * bytes, previous -> {
            if (!context.isActive(owner.epoch())) {
                throw new QueueUnavailableException("the connection epoch has ended");
            } else if (request.storesSessions() != context.storesSessions()) {
                throw new QueueUnavailableException("a feature flag is being enabled");
            } else if (previous != null && previous.owner().equals(owner)) {
                return reopen(request, previous);
            } else if ((previous == null || bytes > SMALL_RECORD_BYTES) && !queue.checkCapacity(clientId, bytes)) {
                return completedFuture(OpenResult.FULL);
            } else if (previous == null) {
                return wills.resume(clientId).thenCompose(ignored -> claim(request, null));
            }
            return disconnect(clientId, previous)
                    .thenCompose(closed -> publishIfDue(clientId, closed, request))
                    .thenCompose(closed -> claim(request, closed));
        });
    }

    /** Handles a repeated request. Its first attempt may have preceded the feature flag. */
    private CompletionStage<OpenResult> reopen(MqttRequest.Open request, SessionRecord record) {
        StoredSession session = request.record().session();
        if (record.state() == State.CONNECTED && record.session() == null && session != null) {
            table.writeRecord(request.clientId(), record.withSession(session));
        }
        return respond(request, record);
    }

    /** Ends the record's connection, if it has one, and completes with the record that results. */
    private CompletionStage<SessionRecord> disconnect(String clientId, SessionRecord record) {
        if (record.state() != State.CONNECTED) {
            return completedFuture(record);
        }
        return new OwnerEviction(context, sender, queue, record).start().thenCompose(closure -> {
            // A retry of the evicted connection would evict its successor in turn.
            operations.cancel(clientId, record.owner());
            // The connection may have amended its record in the meantime.
            return table.readRecord(clientId)
                    .thenApply(current -> writeClosed(clientId, current == null ? record : current, closure));
        });
    }

    private SessionRecord writeClosed(String clientId, SessionRecord record, Closure closure) {
        SessionRecord closed = closure.applyTo(record, now(), context.willGraceMillis());
        SessionRecord kept = closed.withSession(liveSession(clientId, closed));
        updater.onOwnerChanged(clientId);
        table.writeRecord(clientId, kept);
        return kept;
    }

    /**
     * Publishes the will of a closed connection if its time has come, or if a clean start ends its delay. Completes with
     * the record that remains.
     */
    private CompletionStage<SessionRecord> publishIfDue(
            String clientId, SessionRecord closed, MqttRequest.@Nullable Open successor) {
        boolean endsDelay = successor != null && successor.isCleanStart() && closed.state() == State.DISCONNECTED;
        if (closed.will() != null && (endsDelay || willDueAtMillis(closed) <= now())) {
            return wills.publish(clientId, closed, successor != null).thenApply(ignored -> closed.withoutWill());
        }
        return wills.resume(clientId).thenApply(ignored -> closed);
    }

    private long willDueAtMillis(SessionRecord closed) {
        return switch (closed.state()) {
            case DUE, MOVING -> 0;
            // The grace time counts only while the client could have returned.
            case ORPHANED -> Math.max(closed.dueAtMillis(), servingSinceMillis + context.willGraceMillis());
            default -> closed.dueAtMillis();
        };
    }

    /** Records the new owner, together with the session and the pending will that a refusal must restore. */
    private CompletionStage<OpenResult> claim(MqttRequest.Open request, @Nullable SessionRecord closed) {
        String clientId = request.clientId();
        StoredSession requested = request.record().session();
        StoredSession previous = closed == null ? null : liveSession(clientId, closed);
        boolean keepsWill = closed != null && closed.will() != null && request.storesSessions();
        SessionRecord record = request.record()
                .withSession(
                        previous == null
                                ? requested
                                : previous.withExpiry(requested == null ? 0 : requested.expiryMillis()))
                .withDisplaced(closed != null && keepsWill ? closed.withSession(null) : null);
        return (previous == null ? table.clear(clientId, () -> {}) : table.recover(clientId)).thenCompose(ignored -> {
            updater.onOwnerChanged(clientId);
            table.writeRecord(clientId, record);
            reviews.remove(clientId);
            evictor.deselect(clientId);
            epochs.add(record.owner().epoch());
            return respond(request, record);
        });
    }

    private CompletionStage<OpenResult> respond(MqttRequest.Open request, SessionRecord record) {
        OpenResult result = new OpenResult(
                true,
                describe(record.session(), request.user()),
                table.hasEntries(request.clientId()),
                record.displaced() != null || wills.isPublishing(request.clientId()));
        return queue.whenDurable().thenApply(ignored -> result);
    }

    private Previous describe(@Nullable StoredSession session, @Nullable String user) {
        if (session == null || session.isNew()) {
            return Previous.NONE;
        } else if (session.queues() != 0) {
            return new Previous(session.isExpired(now()) ? Status.EXPIRED : Status.RESUMABLE, session.queues());
        }
        // The permissions on its queues protect a session. Without queues, only its user may see or plant its state.
        boolean isUsable = !session.isExpired(now()) && session.user().equals(user);
        return new Previous(isUsable ? Status.RESUMABLE : Status.UNUSABLE, 0);
    }

    /**
     * Returns the session of a disconnected client, or null if it has ended. An expired one stays until its queues have
     * expired too, which a failover postpones, so that nobody resumes them without their entries.
     */
    private @Nullable StoredSession liveSession(String clientId, SessionRecord closed) {
        StoredSession session = closed.session();
        boolean hasEnded = session != null && session.isExpired(now()) && !context.hasQueue(vhost, clientId, session);
        return hasEnded ? null : session;
    }

    CompletionStage<Void> close(MqttRequest.Close request) {
        String clientId = request.clientId();
        return submit(
                clientId,
                request,
                0,
                record -> record != null
                                && record.state() == State.CONNECTED
                                && record.owner().equals(request.owner())
                        ? advance(clientId, writeClosed(clientId, record, request.closure()))
                        : queue.whenDurable());
    }

    CompletionStage<UpdateResult> change(MqttRequest.Change request) {
        return updater.submit(request);
    }

    CompletionStage<EntryChanges> restore(MqttRequest.Restore request) {
        return table.readEntries(request.clientId(), request.afterName());
    }

    /** Starts the reviews that are due, and scans for the records of an earlier leader or of an epoch that has ended. */
    void tick() {
        if (loadCount == 0 || !queue.isServing()) {
            servingSinceMillis = now();
        }
        if (loadCount != queue.loadCount()) {
            loadCount = queue.loadCount();
            needsScan = true;
            updater.onReloaded();
        }
        needsScan |= epochs.removeIf(epoch -> !context.isActive(epoch));
        if (needsScan && !isScanning && queue.isServing()) {
            needsScan = false;
            isScanning = true;
            queue.scan(this::onScanned, () -> {
                isScanning = false;
                startReviews();
            });
        }
        evictor.tick(clientId -> reviews.add(clientId, 0));
        startReviews();
    }

    private void onScanned(MessageCopy copy) {
        String key = copy.message().routingKey();
        String clientId = SessionKeys.clientIdOf(key);
        if (copy.message().body().length == 0) {
            return;
        } else if (!SessionKeys.isRecord(key)) {
            if (key.equals(SessionKeys.will(clientId)) || queue.find(clientId) == null) {
                reviews.add(clientId, 0);
            }
            return;
        }
        SessionRecord record = SessionRecord.decode(copy.message().body());
        if (isConnected(record)) {
            epochs.add(record.owner().epoch());
        } else {
            reviews.add(clientId, record.state() == State.CONNECTED ? 0 : nextReviewMillis(record));
        }
    }

    private boolean isConnected(SessionRecord record) {
        return record.state() == State.CONNECTED
                && context.isActive(record.owner().epoch());
    }

    private long nextReviewMillis(SessionRecord closed) {
        StoredSession session = closed.session();
        long millis = closed.will() == null ? Long.MAX_VALUE : willDueAtMillis(closed);
        if (session == null) {
            return millis;
        }
        long overdueMillis = now() - session.expiresAtMillis();
        return Math.min(
                millis,
                overdueMillis < 0 ? session.expiresAtMillis() : now() + Math.min(overdueMillis, MAX_QUEUE_POLL_MILLIS));
    }

    private void startReviews() {
        // Bounds the task as well, because a review may complete immediately.
        for (int i = runningReviews; i < MAX_CONCURRENT_REVIEWS && queue.isServing(); i++) {
            String clientId = reviews.pollDue(now());
            if (clientId == null) {
                return;
            }
            runningReviews++;
            boolean isSelected = evictor.deselect(clientId);
            submit(clientId, new Object(), 0, record -> review(clientId, record, isSelected))
                    .whenComplete((ignored, failure) -> runningReviews--);
        }
    }

    private CompletionStage<Void> review(String clientId, @Nullable SessionRecord record, boolean mayEvict) {
        if (record == null) {
            return wills.resume(clientId).thenCompose(ignored -> table.clear(clientId, () -> {}));
        } else if (isConnected(record)) {
            return wills.resume(clientId);
        } else if (mayEvict && evictor.isEvictable(clientId, record)) {
            table.writeRecord(clientId, record.withSession(null));
            return advance(clientId, record.withSession(null));
        }
        return disconnect(clientId, record).thenCompose(closed -> advance(clientId, closed));
    }

    /** Takes the next steps for a client that is gone. */
    private CompletionStage<Void> advance(String clientId, SessionRecord closed) {
        return publishIfDue(clientId, closed, null)
                .thenCompose(remaining -> {
                    SessionRecord kept = remaining.withSession(liveSession(clientId, remaining));
                    if (kept.session() == null && remaining.session() != null) {
                        table.writeRecord(clientId, kept);
                    }
                    if (kept.session() != null || kept.will() != null) {
                        reviews.add(clientId, nextReviewMillis(kept));
                    }
                    return kept.session() == null ? table.clear(clientId, () -> {}) : completedFuture(null);
                })
                .thenCompose(ignored -> queue.whenDurable());
    }

    /** Runs an operation on the client's current record. After a failure, a review completes what it may have left. */
    private <T> CompletionStage<T> submit(
            String clientId, Object id, long bytes, Function<@Nullable SessionRecord, CompletionStage<T>> operation) {
        LiveMessage stored = queue.find(clientId);
        return operations
                .submit(
                        clientId,
                        id,
                        bytes + (stored == null ? 0 : stored.bytes()),
                        () -> table.readRecord(clientId).thenCompose(operation))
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
        if (queue.find(clientId) != null || wills.isPublishing(clientId) || table.hasEntries(clientId)) {
            reviews.add(clientId, now() + RETRY_MILLIS);
        }
    }

    private long now() {
        return context.clock().currentTimeMillis();
    }
}
