package io.leveret.node.cluster.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.MqttQueues;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.mqtt.SessionLifetime;
import io.leveret.node.broker.mqtt.SessionRecord.Owner;
import io.leveret.node.broker.mqtt.SessionState;
import io.leveret.node.broker.mqtt.StoredSession;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A connection's side of its stored session. It sends one change at a time to the coordinator, and repeats it until it
 * is durable. Owned by the connection's executor. Its callers' windows limit the changes that wait.
 */
final class ReplicatedSession implements SessionState, SessionLifetime {
    private static final CompletableFuture<Void> DONE = completedFuture(null);

    private final Connection connection;
    private final Previous previous;
    private final boolean hasPendingWill;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>(0);
    private Map<String, byte[]> restored = Map.of();
    /** The changes of the last request, while more can join it. */
    private @Nullable EntryChanges unsent;

    private long lastSequence;
    private int queues;
    private int recordedQueues;
    private Phase phase = Phase.OPENED;

    private enum Phase {
        OPENED,
        /** The previous session is discarded, which the coordinator does not know yet. */
        DISCARDING,
        DISCARDED,
        ACCEPTED,
        CLOSED
    }

    /** The connection that owns the client id. */
    interface Connection {
        VhostName vhost();

        String clientId();

        Owner owner();

        String user();

        /** The session expiry of the CONNECT. */
        long expiryMillis();

        SerialExecutor executor();

        /** Whether the coordinator will accept no further change. A takeover does not cause that before the close. */
        boolean isLost();

        void onLost();

        CompletionStage<PeerResponse> send(MqttRequest request);
    }

    private record Pending(MqttRequest.Change request, CompletableFuture<Void> result) {}

    ReplicatedSession(Connection connection, OpenResult result) {
        this.connection = connection;
        this.previous = result.previous();
        this.hasPendingWill = result.hasPendingWill();
        this.queues = previous.queues();
        this.recordedQueues = queues;
    }

    /** Reads the entries in pages. Runs the callback unless the session is closed or lost before that. */
    void restore(Runnable onRestored) {
        restored = new HashMap<>();
        restore("", 0, onRestored);
    }

    private void restore(String afterName, int attempt, Runnable onRestored) {
        if (phase == Phase.CLOSED || connection.isLost()) {
            connection.onLost();
            return;
        }
        connection
                .send(new MqttRequest.Restore(connection.vhost(), connection.clientId(), afterName))
                .thenAccept(response -> {
                    if (!(response instanceof PeerResponse.Success success)) {
                        retry(attempt, () -> restore(afterName, attempt + 1, onRestored));
                        return;
                    }
                    EntryChanges page = EntryChanges.read(RecordReader.of(success.payload()));
                    page.values().forEach((name, value) -> restored.put(name, Objects.requireNonNull(value)));
                    if (page.isFull()) {
                        restore(page.values().lastKey(), 0, onRestored);
                    } else {
                        onRestored.run();
                    }
                });
    }

    private void retry(int attempt, Runnable task) {
        connection.executor().schedule(task, RequestSender.BACKOFF_NANOS.delay(attempt));
    }

    @Override
    public boolean isDurable() {
        return connection.expiryMillis() > 0;
    }

    @Override
    public Map<String, byte[]> takeRestored(String prefix) {
        Map<String, byte[]> taken = new TreeMap<>();
        Map<String, byte[]> others = new HashMap<>();
        restored.forEach((name, value) -> (name.startsWith(prefix) ? taken : others).put(name, value));
        restored = others.isEmpty() ? Map.of() : others;
        return taken;
    }

    @Override
    public CompletionStage<Void> update(String key, byte @Nullable [] value) {
        if (key.isEmpty() || key.length() > MAX_KEY_BYTES || (value != null && value.length > MAX_VALUE_BYTES)) {
            throw new IllegalArgumentException("invalid session entry '" + key + "'");
        } else if (!isDurable()) {
            return DONE;
        } else if (phase == Phase.CLOSED) {
            return CompletableFuture.failedFuture(toException(UpdateResult.NOT_OWNER));
        }
        sendDiscard();
        EntryChanges changes = unsent;
        if (changes == null || changes.isFull()) {
            changes = new EntryChanges();
            enqueue(new MqttRequest.Update(nextOrigin(), changes));
            unsent = changes;
        }
        changes.put(key, value);
        return pending.getLast().result;
    }

    @Override
    public Previous previous() {
        return previous;
    }

    @Override
    public void discard() {
        restored = Map.of();
        queues = 0;
        if (phase == Phase.OPENED && previous.status() != Status.ABSENT) {
            phase = Phase.DISCARDING;
        }
    }

    private void sendDiscard() {
        if (phase == Phase.DISCARDING) {
            phase = Phase.DISCARDED;
            amend(false, 0);
        }
    }

    @Override
    public CompletionStage<Void> flush() {
        sendDiscard();
        return pending.isEmpty() ? DONE : pending.getLast().result;
    }

    @Override
    public CompletionStage<Void> accept() {
        phase = Phase.ACCEPTED;
        CompletionStage<Void> recorded = hasPendingWill || queues != recordedQueues ? amend(true, queues) : DONE;
        return hasPendingWill ? recorded : DONE;
    }

    @Override
    public void addQueue(int qos) {
        queues |= 1 << qos;
        // A session that has had no accepted connection counts as expired, and must not take imported queues with it.
        if (phase == Phase.ACCEPTED && queues != recordedQueues) {
            amend(true, queues);
        }
    }

    private CompletionStage<Void> amend(boolean isAccepted, int usedQueues) {
        recordedQueues = usedQueues;
        StoredSession session = isDurable() || usedQueues != 0
                ? new StoredSession(connection.user(), connection.expiryMillis(), 0, usedQueues)
                : null;
        return enqueue(new MqttRequest.Amend(nextOrigin(), isAccepted, session));
    }

    /** Refuses further changes, and runs the callback when the earlier ones have their results. */
    void close(Runnable onClosed) {
        phase = Phase.CLOSED;
        flush().whenComplete((ignored, failure) -> onClosed.run());
    }

    private MqttRequest.Origin nextOrigin() {
        return new MqttRequest.Origin(connection.vhost(), connection.clientId(), connection.owner(), ++lastSequence);
    }

    private CompletionStage<Void> enqueue(MqttRequest.Change request) {
        unsent = null;
        pending.add(new Pending(request, new CompletableFuture<>()));
        if (pending.size() == 1) {
            connection.executor().execute(() -> sendFirst(0));
        }
        return pending.getLast().result;
    }

    private void sendFirst(int attempt) {
        if (pending.size() == 1) {
            unsent = null;
        }
        if (connection.isLost()) {
            complete(UpdateResult.NOT_OWNER);
            return;
        }
        connection.send(pending.getFirst().request).thenAccept(response -> {
            if (response instanceof PeerResponse.Success success) {
                complete(RecordReader.of(success.payload()).getEnum(UpdateResult.values()));
            } else {
                retry(attempt, () -> sendFirst(attempt + 1));
            }
        });
    }

    private void complete(UpdateResult result) {
        if (result == UpdateResult.NOT_OWNER) {
            connection.onLost();
        }
        CompletableFuture<Void> future = pending.removeFirst().result;
        if (!pending.isEmpty()) {
            connection.executor().execute(() -> sendFirst(0));
        }
        if (result == UpdateResult.STORED) {
            future.complete(null);
        } else {
            future.completeExceptionally(toException(result));
        }
    }

    private BrokerException toException(UpdateResult result) {
        String reason = switch (result) {
            case STORE_FULL -> "queue " + MqttQueues.sessions(connection.vhost()) + " is full. Raise the nodes' heap";
            case SESSION_FULL ->
                "a session may store " + MAX_ENTRIES + " entries and " + (MAX_TOTAL_BYTES >> 20) + " MiB";
            default -> "the connection has lost its client id";
        };
        return new BrokerException(BrokerException.Kind.RESOURCE_ERROR, reason);
    }
}
