package io.leveret.node.mqtt;

import static java.util.Objects.requireNonNull;

import io.leveret.node.broker.mqtt.SessionState;
import io.leveret.node.mqtt.ReceiptStore.Receipt;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a session stores about its client's QoS 2 publishes, so that the next connection recognises a resend. A
 * receipt never claims a destination that has not confirmed, so a crash can repeat a message, but cannot lose it. Used on
 * the connection's event loop. The caller must not add or release while it {@link #isFull}.
 */
final class ReceiptTracker {
    private static final Logger LOG = LoggerFactory.getLogger(ReceiptTracker.class);
    private static final int MAX_PENDING = 4096;
    /** A publish keeps the names of all its queues for as long as one of them is stalled. */
    private static final int MAX_DESTINATIONS = 1 << 16;

    private final SessionContext session;
    private final SessionState state;
    private final ReceiptStore store;
    private final Runnable onWritten;
    private final Map<Integer, PublishProgress> pending = new HashMap<>();
    private int destinationCount;
    /** The number of routed publishes whose result is not stored yet. */
    private int openCount;

    private Runnable onIdle = () -> {};
    private boolean hasLoggedFailure;

    /** @param onWritten runs after the callback of each write */
    ReceiptTracker(SessionContext session, Runnable onWritten) {
        this.session = session;
        this.onWritten = onWritten;
        state = session.ownership().state();
        store = new ReceiptStore(state);
    }

    /** Looks up what earlier connections have done with a publish. Returns null if there is nothing to know or store. */
    @Nullable
    PublishProgress begin(int packetId, String routingKey, byte[] payload, boolean isDup) {
        Receipt stored = store.find(packetId);
        long history = session.ownership().history();
        return stored != null || state.isDurable()
                ? new PublishProgress(routingKey, payload, isDup, history, stored)
                : null;
    }

    /** Tracks a publish that has all its destinations, until it is confirmed, or its refusal is due. */
    void add(int packetId, PublishProgress progress) {
        pending.put(packetId, progress);
        if (openCount++ == 0) {
            onIdle = session.ownership().trackReceipt();
        }
        destinationCount += progress.destinationCount();
    }

    private @Nullable PublishProgress remove(int packetId) {
        PublishProgress progress = pending.remove(packetId);
        destinationCount -= progress == null ? 0 : progress.destinationCount();
        return progress;
    }

    boolean isPending(int packetId) {
        return pending.containsKey(packetId);
    }

    void onConfirmedBy(int packetId, String queue) {
        PublishProgress progress = pending.get(packetId);
        if (progress != null) {
            progress.onConfirmedBy(queue);
        }
    }

    /** Stores the progress of the publishes that wait for a stalled queue, because a stopping node cannot wait. */
    void checkpoint() {
        pending.forEach((packetId, progress) -> {
            if (progress.needsCheckpoint()) {
                write(packetId, progress.save(), ignored -> {});
            }
        });
    }

    /** Stores the id. {@code onDone} also runs if that fails, because only a PUBREC can then prevent a resend. */
    void onConfirmed(int packetId, Runnable onDone) {
        write(packetId, requireNonNull(remove(packetId)).completeReceipt(), ignored -> onResultStored(onDone));
    }

    /** @param isResent false if the client will be notified of the refusal, which frees the id */
    void onRefused(int packetId, boolean isResent, Runnable onDone) {
        PublishProgress progress = requireNonNull(pending.get(packetId));
        progress.onResult();
        if (isResent) {
            remove(packetId);
        }
        write(packetId, isResent ? progress.save() : null, ignored -> onResultStored(onDone));
    }

    private void onResultStored(Runnable onDone) {
        if (--openCount == 0) {
            onIdle.run();
        }
        onDone.run();
    }

    /** Called when a refusal is due. If the connection has closed since {@link #onRefused}, the client resends after all. */
    void onRefusalDue(int packetId, boolean isResent) {
        PublishProgress progress = remove(packetId);
        if (progress != null && isResent) {
            write(packetId, progress.save(), ignored -> {});
        }
    }

    /** Removes a receipt. {@code onDone} learns, in the order of the calls, whether the id may be used again. */
    void release(int packetId, Consumer<Boolean> onDone) {
        write(packetId, null, onDone);
    }

    boolean isStored(int packetId) {
        return store.find(packetId) != null;
    }

    private void write(int packetId, @Nullable Receipt receipt, Consumer<Boolean> onDone) {
        store.update(
                packetId,
                receipt,
                isDurable -> session.connection().executor().run(() -> {
                    if (!isDurable && !hasLoggedFailure) {
                        hasLoggedFailure = true;
                        LOG.warn(
                                "MQTT connection {}: the state of a QoS 2 publish was not stored, so a resend may arrive twice."
                                        + " The session store is full, or this node has lost the session",
                                session.connection().name());
                    }
                    onDone.accept(isDurable);
                    onWritten.run();
                }));
    }

    boolean isWriting() {
        return store.pendingCount() > 0;
    }

    boolean isFull() {
        return pending.size() + store.pendingCount() >= MAX_PENDING || destinationCount >= MAX_DESTINATIONS;
    }
}
