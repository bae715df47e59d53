package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.mqtt.ReceiptStore.Receipt;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which destinations have confirmed one QoS 2 publish, so that its resend goes only to the others. The retained
 * store counts as a destination. Deterministic, and not thread-safe.
 */
final class PublishProgress {
    static final String RETAINED = QueueKind.MQTT_RETAINED_NAME;

    /** Spreads a history's high and low halves, which both are small counters, over the hash. */
    private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

    private final int fingerprint;
    private final int history;
    /** The destinations that an earlier attempt has left, or null if there was none. */
    private final @Nullable Set<Integer> owed;

    private final List<String> destinations = new ArrayList<>(1);
    private final List<String> confirmed = new ArrayList<>(1);
    private int savedCount;
    private boolean hasResult;

    /**
     * @param history see {@link io.leveret.node.broker.mqtt.ClientSession#history}
     * @param stored the session's receipt for the packet id, which counts only if it is for the same message
     */
    PublishProgress(String routingKey, byte[] payload, boolean isDup, long history, @Nullable Receipt stored) {
        CRC32C checksum = new CRC32C();
        checksum.update(routingKey.getBytes(UTF_8));
        checksum.update(0);
        checksum.update(payload);
        fingerprint = (int) checksum.getValue();
        this.history = (int) ((history * HASH_MULTIPLIER) >>> Integer.SIZE);
        // A device that restarts without its state reuses the ids that it has never released.
        // Some clients resend without the DUP flag, so that is required only if a release may have been lost.
        owed = stored != null && stored.fingerprint() == fingerprint && (isDup || stored.history() == this.history)
                ? stored.owed()
                : null;
    }

    /** Whether an earlier attempt has reached all destinations. */
    boolean isDuplicate() {
        return owed != null && owed.isEmpty();
    }

    /** Adds the queues of a route that are still owed the message, and returns the route to them. */
    RoutedMessage addDestinations(RoutedMessage routed) {
        List<QueueHandle> queues = new ArrayList<>(routed.queues().size());
        for (QueueHandle queue : routed.queues()) {
            if (addDestination(queue.name().value())) {
                queues.add(queue);
            }
        }
        return owed == null ? routed : new RoutedMessage(routed.message(), queues);
    }

    /** Adds a destination if it is still owed the message, and returns whether it is. */
    boolean addDestination(String name) {
        boolean isOwed = owed == null || owed.contains(checksumOf(name));
        if (isOwed) {
            destinations.add(name);
        }
        return isOwed;
    }

    int destinationCount() {
        return destinations.size();
    }

    void onConfirmedBy(String destination) {
        confirmed.add(destination);
    }

    /** Records that all destinations have responded. */
    void onResult() {
        hasResult = true;
    }

    /** Whether some destinations have yet to respond, and others have confirmed since the last {@link #save}. */
    boolean needsCheckpoint() {
        return !hasResult && confirmed.size() > savedCount;
    }

    Receipt completeReceipt() {
        return new Receipt(fingerprint, history, Set.of());
    }

    /** Returns the receipt for the confirms so far, or null if no destination has the message. */
    @Nullable
    Receipt save() {
        savedCount = confirmed.size();
        if (owed == null && confirmed.isEmpty()) {
            return null;
        }
        Set<String> remaining = new HashSet<>(destinations);
        confirmed.forEach(remaining::remove);
        Set<Integer> checksums =
                remaining.stream().map(PublishProgress::checksumOf).collect(Collectors.toSet());
        return new Receipt(fingerprint, history, checksums);
    }

    private static int checksumOf(String name) {
        CRC32C checksum = new CRC32C();
        checksum.update(name.getBytes(UTF_8));
        return (int) checksum.getValue();
    }
}
