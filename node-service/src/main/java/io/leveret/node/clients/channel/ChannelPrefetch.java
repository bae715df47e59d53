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
 * The prefetch of a whole channel. All its consumers pause while the client has that many unsettled deliveries. When there
 * is room again, those whose queues have more to deliver take turns: a queue that is near would otherwise take all the room
 * before another one hears of it. Used on the connection's event loop.
 */
final class ChannelPrefetch {
    /** Limits a client that never settles and sets no prefetch: so many deliveries take about 40 MB. */
    private static final int MAX_UNACKED = 1 << 20;
    /** A consumer that does not use its turn for so long has nothing to deliver. */
    private static final long TURN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A consumer that was idle may catch up by so many times the limit, while the others wait. */
    private static final long MAX_LAG_FACTOR = 4;

    private final SerialExecutor executor;
    private final Collection<ConsumerSession> consumers;
    /** Consumers that used up the room, or found none. The one that was served least has the next turn. */
    private final LinkedHashSet<ConsumerSession> waitingConsumers = new LinkedHashSet<>();

    private int limit;
    private int unackedCount;
    private long maxServed;
    private boolean isPaused;
    /** Has its turn, and has not delivered yet. */
    private @Nullable ConsumerSession turnHolder;

    private Cancellable turnTimer = () -> {};

    /** @param consumers all consumers of the channel, as they come and go */
    ChannelPrefetch(SerialExecutor executor, Collection<ConsumerSession> consumers) {
        this.executor = executor;
        this.consumers = consumers;
    }

    /** The number of unsettled deliveries that the client allows; 0 if it sets no limit. */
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

    /** The consumer has sent a delivery that the client must settle. */
    void onDelivered(ConsumerSession consumer) {
        unackedCount++;
        consumer.servedCount = Math.max(consumer.servedCount + 1, maxServed - MAX_LAG_FACTOR * limit);
        maxServed = Math.max(maxServed, consumer.servedCount);
        if (isReached()) {
            pause(consumer);
        } else if (consumer == turnHolder) {
            // Its queue delivers what it has in one batch. The room that is left then is for the others.
            turnHolder = null;
            turnTimer.cancel();
            turnTimer = executor.schedule(() -> endTurn(consumer), 0);
        }
    }

    /** Deliveries to consumers are settled. {@link #resumeIfBelowLimit} follows. */
    void onSettled(int deliveries) {
        unackedCount -= deliveries;
    }

    /** There is no room, and this consumer may have more to deliver. */
    void pause(ConsumerSession consumer) {
        waitingConsumers.add(consumer);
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
            if (!waitingConsumers.contains(session)) {
                session.resume();
            }
        }
        if (!isPaused && !waitingConsumers.isEmpty()) {
            ConsumerSession next =
                    Collections.min(waitingConsumers, Comparator.comparingLong(session -> session.servedCount));
            if (waitingConsumers.size() > 1) {
                turnHolder = next;
                turnTimer = executor.schedule(() -> endTurn(next), TURN_TIMEOUT_NANOS);
            }
            next.resume();
        }
    }

    private void endTurn(ConsumerSession consumer) {
        if (!isPaused) {
            turnHolder = null;
            waitingConsumers.remove(consumer);
            resume();
        }
    }

    /** The channel has closed. */
    void close() {
        turnTimer.cancel();
        waitingConsumers.clear();
        unackedCount = 0;
    }
}
