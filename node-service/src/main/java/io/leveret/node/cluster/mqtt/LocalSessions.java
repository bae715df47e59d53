package io.leveret.node.cluster.mqtt;

import io.leveret.model.Causes;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.MqttQueues;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedReader;
import io.leveret.node.broker.mqtt.SessionLifetime;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.SessionRecord.Owner;
import io.leveret.node.broker.mqtt.SessionState;
import io.leveret.node.broker.mqtt.SessionStore;
import io.leveret.node.broker.mqtt.SessionStore.Eviction;
import io.leveret.node.broker.mqtt.StoredSession;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EpochRanges;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client ids that this node's connections own or ask for. A session stays registered until the coordinator has recorded its end, so that an eviction which overtakes that request still learns whether a will is due. Thread-safe.
 */
final class LocalSessions {
    /** Well below the request timeout, after which a node counts as silent. */
    private static final long EVICTION_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long PASSIVE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final MqttContext context;
    private final RequestSender sender;
    private final RetainedClient retained;
    private final StopBarrier stopBarrier;
    private final SessionPrerequisites prerequisites;
    private final Map<Owner, Session> sessions = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();

    LocalSessions(MqttContext context, RequestSender sender, RetainedClient retained, StopBarrier stopBarrier) {
        this.context = context;
        this.sender = sender;
        this.retained = retained;
        this.stopBarrier = stopBarrier;
        this.prerequisites = new SessionPrerequisites(context);
    }

    ClientSession open(SessionStore.Request request, SerialExecutor executor, Consumer<Eviction> onEvicted) {
        Session session = new Session(request, executor, onEvicted);
        session.prepare(request, 0);
        return session;
    }

    /** Closes a connection for a new owner of its client id. Fails if that takes longer, so that the caller asks again. */
    CompletionStage<Closure> evict(Owner owner) {
        Session session = sessions.get(owner);
        if (session == null) {
            return CompletableFuture.completedFuture(Closure.UNKNOWN);
        }
        CompletableFuture<Closure> result = session.closed.copy();
        session.executor.execute(() -> {
            session.executor.schedule(
                    () -> result.completeExceptionally(new QueueUnavailableException("the connection is closing")),
                    EVICTION_WAIT_NANOS);
            session.evict(Eviction.TAKEN_OVER);
        });
        return result;
    }

    /** Closes the connections whose epoch has ended, or whose vhost has lost its MQTT queues or their records. */
    void evictFenced() {
        for (Session session : sessions.values()) {
            if (session.isFenced()) {
                session.executor.execute(() -> session.evict(Eviction.FENCED));
            }
        }
    }

    private final class Session implements ClientSession, ReplicatedSession.Connection {
        private static final Owner UNASSIGNED = new Owner("", 0);

        final SerialExecutor executor;
        final CompletableFuture<Closure> closed = new CompletableFuture<>();
        private final CompletableFuture<Void> opened = new CompletableFuture<>();
        private final VhostName vhost;
        private final String clientId;
        private final String user;
        private final long expiryMillis;
        private final Consumer<Eviction> onEvicted;
        private Owner owner = UNASSIGNED;
        /** The session queue when the owner was assigned. */
        private @Nullable QueuePlacement origin;

        /** Null if the connection has nothing to store, to restore or to cancel. */
        private @Nullable ReplicatedSession stored;

        private boolean isEvicted;
        private boolean isClosing;
        /** Whether the last request to open was sent with the feature flag for stored sessions. */
        private boolean storesSessions;
        /** Whether a coordinator may have received the request to open. */
        private boolean mayBeRecorded;

        Session(SessionStore.Request request, SerialExecutor executor, Consumer<Eviction> onEvicted) {
            this.vhost = request.vhost();
            this.clientId = request.clientId();
            this.user = request.user();
            this.expiryMillis = request.expiryMillis();
            this.executor = executor;
            this.onEvicted = onEvicted;
        }

        void prepare(SessionStore.Request request, int attempt) {
            prerequisites
                    .ensure(vhost)
                    .whenCompleteAsync(
                            (epoch, failure) -> {
                                if (isClosing) {
                                    return;
                                }
                                if (failure != null && Causes.unwrap(failure) instanceof BrokerException refusal) {
                                    opened.completeExceptionally(refusal);
                                } else if (failure != null || !context.isActive(epoch)) {
                                    retry(attempt, () -> prepare(request, attempt + 1));
                                } else {
                                    owner = new Owner(epoch, lastNumber.incrementAndGet());
                                    origin = context.store().cluster().placement(MqttQueues.sessions(vhost));
                                    sessions.put(owner, this);
                                    sendOpen(request, 0);
                                }
                            },
                            executor);
        }

        private void sendOpen(SessionStore.Request request, int attempt) {
            if (isFenced()) {
                evict(Eviction.FENCED);
            }
            if (isEvicted || isClosing) {
                return;
            }
            boolean wasSent = mayBeRecorded;
            mayBeRecorded = true;
            storesSessions = context.storesSessions();
            SessionRecord record = new SessionRecord(owner, SessionRecord.State.CONNECTED, 0, request.will())
                    .withSession(storesSessions && expiryMillis > 0 ? StoredSession.create(user, expiryMillis) : null);
            send(new MqttRequest.Open(vhost, clientId, request.isCleanStart(), record, storesSessions ? user : null))
                    .thenAccept(response -> {
                        if (response instanceof PeerResponse.Success success) {
                            onOpened(OpenResult.read(RecordReader.of(success.payload())), request.isCleanStart());
                        } else {
                            mayBeRecorded = wasSent || !(response instanceof PeerResponse.NotSent);
                            retry(attempt, () -> sendOpen(request, attempt + 1));
                        }
                    });
        }

        private void onOpened(OpenResult result, boolean isCleanStart) {
            if (!result.isAdmitted()) {
                opened.completeExceptionally(new BrokerException(
                        BrokerException.Kind.RESOURCE_ERROR,
                        "queue " + MqttQueues.sessions(vhost)
                                + " has no room for another client. Raise the nodes' heap. If the queue"
                                + " waits for a replica on a node that is down, start or forget that node instead"));
                return;
            }
            SessionLifetime.Status status = result.previous().status();
            boolean isTransient = isCleanStart
                    && expiryMillis == 0
                    && status == SessionLifetime.Status.ABSENT
                    && !result.hasPendingWill();
            stored = storesSessions && !isTransient && isOwner() ? new ReplicatedSession(this, result) : null;
            if (stored != null && result.hasEntries() && !isCleanStart && status == SessionLifetime.Status.RESUMABLE) {
                stored.restore(this::completeOpen);
            } else {
                completeOpen();
            }
        }

        private void completeOpen() {
            if (isOwner()) {
                opened.complete(null);
            }
        }

        private void retry(int attempt, Runnable task) {
            executor.schedule(task, RequestSender.BACKOFF_NANOS.delay(attempt));
        }

        boolean isFenced() {
            ClusterImage image = context.store().cluster();
            QueuePlacement current = image.placement(MqttQueues.sessions(vhost));
            boolean mayHaveLostRecord = origin == null
                    || current == null
                    || current.incarnation() != origin.incarnation()
                    || (current.lossyEpoch() != origin.lossyEpoch() && current.lossyEpoch() != 0);
            return mayHaveLostRecord
                    || !context.isActive(owner.epoch())
                    || image.placement(MqttQueues.retained(vhost)) == null;
        }

        void evict(Eviction cause) {
            if (!isEvicted && !isClosing) {
                isEvicted = true;
                onEvicted.accept(cause);
            }
        }

        @Override
        public CompletionStage<Void> opened() {
            return opened;
        }

        @Override
        public boolean isOwner() {
            return !isEvicted && !isClosing && context.isActive(owner.epoch());
        }

        @Override
        public SessionState state() {
            return stored == null ? SessionState.NONE : stored;
        }

        @Override
        public long history() {
            long base = EpochRanges.base(context.store().cluster(), vhost);
            return origin == null ? base : Math.max(base, origin.lossyEpoch());
        }

        @Override
        public SessionLifetime lifetime() {
            return stored == null ? SessionLifetime.NONE : stored;
        }

        @Override
        public VhostName vhost() {
            return vhost;
        }

        @Override
        public String clientId() {
            return clientId;
        }

        @Override
        public Owner owner() {
            return owner;
        }

        @Override
        public String user() {
            return user;
        }

        @Override
        public long expiryMillis() {
            return expiryMillis;
        }

        @Override
        public SerialExecutor executor() {
            return executor;
        }

        @Override
        public boolean isLost() {
            return isFenced() || context.store().image().role(vhost) == VhostReplicationState.Role.PASSIVE;
        }

        @Override
        public void onLost() {
            evict(Eviction.FENCED);
        }

        @Override
        public CompletionStage<PeerResponse> send(MqttRequest request) {
            return sender.sendToLeader(MqttQueues.sessions(vhost), request, executor);
        }

        @Override
        public CompletionStage<Boolean> retain(Message message) {
            return retained.write(vhost, owner.epoch(), message, executor);
        }

        @Override
        public @Nullable CompletionStage<Void> receiptHold() {
            return stopBarrier.hold();
        }

        @Override
        public Runnable trackReceipt() {
            return stopBarrier.track();
        }

        @Override
        public Runnable trackRouting() {
            return retained.trackRouting();
        }

        @Override
        public RetainedReader newRetainedReader() {
            return new SnapshotReader(context, retained, vhost, executor);
        }

        @Override
        public CompletionStage<RetainedPage> readRetained(String bindingKey, @Nullable String after, int maxCount) {
            MqttRequest.Read request = new MqttRequest.Read(
                    vhost, bindingKey, after, maxCount, Integer.MAX_VALUE, RetainedClient.PAGE_BYTES);
            return retained.read(request, executor);
        }

        @Override
        public void close(CloseReason reason, long willDelayMillis, long finalExpiryMillis) {
            if (isClosing) {
                return;
            }
            isClosing = true;
            Closure closure = new Closure(reason, willDelayMillis, finalExpiryMillis);
            if (stored == null) {
                release(storesSessions ? closure : closure.withoutSession());
            } else {
                stored.close(() -> release(closure));
            }
        }

        private void release(Closure closure) {
            closed.complete(closure);
            sendClose(new MqttRequest.Close(vhost, clientId, owner, closure), 0);
        }

        private void sendClose(MqttRequest.Close request, int attempt) {
            DefinitionsImage image = context.store().image();
            if (!mayBeRecorded || !context.isActive(owner.epoch()) || image.queue(MqttQueues.sessions(vhost)) == null) {
                sessions.remove(owner);
                return;
            } else if (image.role(vhost) == VhostReplicationState.Role.PASSIVE) {
                // The vhost may be promoted again with the record still in its queue.
                executor.schedule(() -> sendClose(request, attempt), PASSIVE_RETRY_NANOS);
                return;
            }
            send(request).thenAccept(response -> {
                if (response instanceof PeerResponse.Success) {
                    sessions.remove(owner);
                } else {
                    retry(attempt, () -> sendClose(request, attempt + 1));
                }
            });
        }
    }
}
