package io.leveret.node.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedReader;
import io.leveret.node.broker.queue.QueuePosition;
import io.leveret.node.clients.ConnectionContext;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The retained messages of one instant, for some cursors. The instant is a position in each of the session's queues.
 *
 * <pre>
 * queue:  ── backlog ──┬───────────── window ─────────────┬── held until the cursors end ──►
 *                    start  bind, barrier, snapshot, barrier  end
 * </pre>
 *
 * The snapshot has every retained message up to the start, and none after the end. It may have any of those in the
 * window, which therefore override it. Used on the connection's event loop, on which all stages complete.
 */
final class RetainedTransfer {
    /** The most cursors that share a read after the first. */
    private static final int MAX_RANGES = 128;

    private final SessionContext session;
    private final RetainedReader reader;
    private final Set<RetainedCursor> cursors;
    /** The bindings before the cursors' batch, or null if the cursors continue an earlier transfer. */
    private final @Nullable SessionBindings earlierBindings;
    /** Indexed by the QoS of the queue. */
    private final Window[] windows = {new Window(), new Window()};

    private boolean isReading;
    private boolean isLost;
    private boolean hasOverrides;

    private static final class Window {
        MessageId start = MessageId.ZERO;
        MessageId end = MessageId.ZERO;
        /** The last message up to the end, or zero if none remains in the queue. */
        MessageId last = MessageId.ZERO;
        /** Whether a message after the end is due. */
        boolean isPassed;
    }

    RetainedTransfer(
            SessionContext session, Collection<RetainedCursor> cursors, @Nullable SessionBindings earlierBindings) {
        this.session = session;
        this.earlierBindings = earlierBindings;
        this.reader = session.ownership().newRetainedReader();
        this.cursors = new LinkedHashSet<>(cursors);
    }

    /** Begins the windows. Until {@link #fixInstant} has completed, the queues must deliver nothing. */
    CompletionStage<Void> start(IntPredicate exists) {
        return queryPositions(exists, qos -> MessageId.ZERO, (window, position) -> window.start = position.end());
    }

    /**
     * Takes the snapshot, and ends the windows unless no cursor has anything to send.
     *
     * @param maxCount limits the messages that are read ahead
     */
    CompletionStage<Void> fixInstant(int maxCount, IntPredicate isConsumed) {
        List<RetainedCursor> readers = List.copyOf(cursors);
        return reader.open(rangesOf(readers), maxCount).thenCompose(pages -> {
            onPages(readers, pages);
            if (!reader.isSnapshot() || readers.stream().allMatch(RetainedCursor::isExhausted)) {
                return completedFuture(null);
            }
            return reader.awaitRouting()
                    .thenCompose(ignored -> queryPositions(isConsumed, qos -> MessageId.ZERO, (window, position) -> {
                        window.end = position.end();
                        window.last = position.last();
                    }));
        });
    }

    private CompletionStage<Void> queryPositions(
            IntPredicate isWanted, IntFunction<MessageId> after, BiConsumer<Window, QueuePosition> onPosition) {
        ConnectionContext connection = session.connection();
        return CompletableFuture.allOf(IntStream.range(0, windows.length)
                .filter(qos -> reader.isSnapshot() && isWanted.test(qos))
                .mapToObj(qos -> {
                    MessageId delivered = after.apply(qos);
                    return connection
                            .vhost()
                            .openQueue(session.options().queue(qos), connection.owner())
                            .thenCompose(queue -> queue.position(delivered))
                            .whenCompleteAsync(
                                    (position, error) -> {
                                        if (error == null) {
                                            onPosition.accept(windows[qos], position);
                                        }
                                    },
                                    connection.executor())
                            .toCompletableFuture();
                })
                .toArray(CompletableFuture[]::new));
    }

    /** Called before each delivery, whose id is null during an upgrade. */
    void onDeliveryDue(int qos, @Nullable MessageId id) {
        windows[qos].isPassed |= id == null || id.compareTo(windows[qos].end) > 0;
    }

    /** Whether the next message of a queue must wait for this transfer. */
    boolean isHolding(int qos) {
        return windows[qos].isPassed;
    }

    boolean isInWindow(int qos, MessageId id) {
        return id.compareTo(windows[qos].start) > 0 && id.compareTo(windows[qos].end) <= 0;
    }

    /** Whether the session receives a message only because of the subscriptions that begin with this instant. */
    boolean isForNewSubscriptions(Message message) {
        return earlierBindings != null && !earlierBindings.mayDeliver(message);
    }

    /** Whether everything up to the instant has been delivered, given the highest delivered id of each queue. */
    boolean isDue(MessageId[] delivered) {
        return isDrained(0, delivered) && isDrained(1, delivered);
    }

    private boolean isDrained(int qos, MessageId[] delivered) {
        return windows[qos].isPassed || delivered[qos].compareTo(windows[qos].last) >= 0;
    }

    /** Checks whether the rest of the backlog has left its queue undelivered, as by expiry or a purge. */
    CompletionStage<Void> checkBacklog(MessageId[] delivered) {
        return queryPositions(qos -> !isDrained(qos, delivered), qos -> delivered[qos], (window, position) -> {
            if (position.next().compareTo(window.end) > 0) {
                window.last = MessageId.ZERO;
            }
        });
    }

    /** Reserves memory for an override. Without it, the transfer {@link #isLost}. */
    boolean tryReserve(int bytes) {
        isLost |= !reader.tryReserve(bytes);
        hasOverrides = true;
        return !isLost;
    }

    boolean hasOverrides() {
        return hasOverrides;
    }

    /** Whether the values of the instant are gone, so that the cursors need another. */
    boolean isLost() {
        return isLost;
    }

    void abandon() {
        isLost = true;
    }

    boolean isReading() {
        return isReading;
    }

    /** Returns the first cursors, as many as share a read. */
    List<RetainedCursor> leading() {
        return cursors.stream().limit(MAX_RANGES).toList();
    }

    CompletionStage<Void> read(List<RetainedCursor> readers, int maxCount) {
        isReading = true;
        return reader.read(rangesOf(readers), maxCount).thenAccept(pages -> {
            isReading = false;
            isLost |= pages.isEmpty();
            if (!isLost) {
                onPages(readers, pages);
            }
        });
    }

    private static List<RetainedReader.Range> rangesOf(List<RetainedCursor> readers) {
        return readers.stream().map(RetainedCursor::nextRange).toList();
    }

    private static void onPages(List<RetainedCursor> readers, List<RetainedPage> pages) {
        for (int i = 0; i < pages.size(); i++) {
            readers.get(i).onPage(pages.get(i));
        }
    }

    /** Returns the cursors, which the caller removes as they end. */
    Set<RetainedCursor> cursors() {
        return cursors;
    }

    void close() {
        isLost = true;
        reader.close();
    }
}
