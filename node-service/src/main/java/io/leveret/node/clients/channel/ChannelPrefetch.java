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
 * capacity frees up, those with more to deliver resume in turns; otherwise a local queue would use it all before a
 * remote one is notified. Used on the connection's event loop.
 */
final class ChannelPrefetch {
    /** Limit for a client that sets no prefetch and never settles. This many deliveries take about 40 MB. */
    private static final int MAX_UNACKED = 1 << 20;
    /** A consumer that does not use its turn within this time is assumed to have nothing to deliver. */
    private static final long TURN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How far a previously idle consumer may catch up while the others wait, as a multiple of the limit. */
    private static final long MAX_LAG_FACTOR = 4;

    private final SerialExecutor executor;
    private final Collection<ConsumerSession> consumers;
    /** Consumers that reached the limit or were blocked by it. The least served one has the next turn. */
    private final LinkedHashSet<ConsumerSession> waiting = new LinkedHashSet<>();

    private int limit;
    private int unackedCount;
    private long maxServed;
    private boolean isPaused;
    /** The consumer whose turn it is, until it delivers. */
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
            // The queue delivers what it has in one batch. Any capacity left after that goes to the others.
            turnHolder = null;
            turnTimer.cancel();
            turnTimer = executor.schedule(() -> endTurn(consumer), 0);
        }
    }

    /** Called when consumer deliveries are settled. {@link #resumeIfBelowLimit} must follow. */
    void onSettled(int deliveries) {
        unackedCount -= deliveries;
    }

    /** Pauses all consumers because the limit is reached, and queues the given one for a turn. */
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
