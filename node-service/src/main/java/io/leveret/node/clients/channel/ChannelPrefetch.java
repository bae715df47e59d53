package io.leveret.node.clients.channel;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the channel-wide prefetch. All consumers pause while the client has that many unsettled deliveries. When
 * capacity frees up, waiting consumers are resumed one at a time; otherwise a local queue would use all the capacity
 * before a remote queue could. A remote queue cannot ask before each delivery, so excess deliveries are given back
 * unseen, which avoids revocable credit. Used on the connection's event loop.
 */
final class ChannelPrefetch {
    /** Maximum unacked deliveries if the client sets no prefetch. Tracking this many takes about 40 MB. */
    private static final int MAX_UNACKED = 1 << 20;
    /** If a resumed consumer delivers nothing within this time, the next waiting consumer is resumed. */
    private static final long TURN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Caps the deliveries that a previously idle consumer gets ahead of the others, as a multiple of the prefetch. */
    private static final long MAX_LAG_FACTOR = 4;

    private final SerialExecutor executor;
    private final Collection<ConsumerSession> consumers;
    /** Consumers waiting for prefetch capacity. The one with the fewest deliveries is resumed first. */
    private final LinkedHashSet<ConsumerSession> waiting = new LinkedHashSet<>();

    private int limit;
    private int unackedCount;
    private long maxServed;
    private boolean isPaused;
    /** The consumer that was resumed ahead of the other waiting ones, until its first delivery. */
    private @Nullable ConsumerSession turnHolder;

    private Cancellable turnTimer = () -> {};

    /** {@code consumers} must be a live view of the channel's consumers. */
    ChannelPrefetch(SerialExecutor executor, Collection<ConsumerSession> consumers) {
        this.executor = executor;
        this.consumers = consumers;
    }

    /** Returns the maximum number of unsettled deliveries set by the client, or 0 for no limit. */
    int limit() {
        return limit;
    }

    void setLimit(int deliveries) {
        limit = deliveries;
        List.copyOf(consumers).forEach(session -> session.setChannelPrefetch(deliveries));
        resumeIfBelowLimit();
    }

    boolean isReached() {
        return unackedCount >= (limit == 0 ? MAX_UNACKED : limit);
    }

    /** Called when a consumer has sent a delivery that the client must settle. */
    void onDelivered(ConsumerSession consumer) {
        unackedCount++;
        consumer.servedCount = Math.max(consumer.servedCount + 1, maxServed - MAX_LAG_FACTOR * limit);
        maxServed = Math.max(maxServed, consumer.servedCount);
        if (isReached()) {
            pause(consumer);
        } else if (consumer == turnHolder) {
            // Let this consumer's queue finish its batch of deliveries, and then resume the next consumer.
            turnHolder = null;
            turnTimer.cancel();
            turnTimer = executor.schedule(() -> endTurn(consumer), 0);
        }
    }

    /** Called when consumer deliveries are settled. {@link #resumeIfBelowLimit} must follow. */
    void onSettled(int deliveries) {
        unackedCount -= deliveries;
    }

    /** Pauses all consumers because the prefetch limit is reached, and adds {@code consumer} to the waiting list. */
    void pause(ConsumerSession consumer) {
        waiting.add(consumer);
        if (!isPaused) {
            isPaused = true;
            turnHolder = null;
            turnTimer.cancel();
            consumers.forEach(ConsumerSession::pause);
        }
    }

    void resumeIfBelowLimit() {
        if (isPaused && !isReached()) {
            isPaused = false;
            resume();
        }
    }

    private void resume() {
        for (ConsumerSession session : List.copyOf(consumers)) {
            if (!waiting.contains(session)) {
                session.resume();
            }
        }
        if (!isPaused && !waiting.isEmpty()) {
            ConsumerSession next = Collections.min(waiting, Comparator.comparingLong(session -> session.servedCount));
            if (waiting.size() > 1) {
                turnHolder = next;
                turnTimer = executor.schedule(() -> endTurn(next), TURN_TIMEOUT_NANOS);
            }
            next.resume();
        }
    }

    private void endTurn(ConsumerSession consumer) {
        if (!isPaused) {
            turnHolder = null;
            waiting.remove(consumer);
            resume();
        }
    }

    void close() {
        turnTimer.cancel();
        waiting.clear();
        unackedCount = 0;
    }
}
