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
    private static final int UNACKED_MAX = 1 << 20;
    /** A consumer that does not use its turn for so long has nothing to deliver. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A consumer that was idle may catch up by so many times the limit, while the others wait. */
    private static final long LAG_MAX = 4;

    private final SerialExecutor executor;
    private final Collection<ConsumerSession> consumers;
    /** Consumers that used up the room, or found none. The one that was served least has the next turn. */
    private final LinkedHashSet<ConsumerSession> eager = new LinkedHashSet<>();

    private int limit;
    private int unacked;
    private long servedMost;
    private boolean isPaused;
    /** Has its turn, and has not delivered yet. */
    private @Nullable ConsumerSession awaited;

    private Cancellable turn = () -> {};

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
        List.copyOf(consumers).forEach(each -> each.limit(deliveries));
        resumeIfRoom();
    }

    boolean isReached() {
        return unacked >= (limit == 0 ? UNACKED_MAX : limit);
    }

    /** The consumer has sent a delivery that the client must settle. */
    void delivered(ConsumerSession consumer) {
        unacked++;
        consumer.served = Math.max(consumer.served + 1, servedMost - LAG_MAX * limit);
        servedMost = Math.max(servedMost, consumer.served);
        if (isReached()) {
            pause(consumer);
        } else if (consumer == awaited) {
            // Its queue delivers what it has in one batch. The room that is left then is for the others.
            awaited = null;
            turn.cancel();
            turn = executor.schedule(() -> skip(consumer), 0);
        }
    }

    /** Deliveries to consumers are settled. {@link #resumeIfRoom} follows. */
    void settled(int deliveries) {
        unacked -= deliveries;
    }

    /** There is no room, and this consumer may have more to deliver. */
    void pause(ConsumerSession waiting) {
        eager.add(waiting);
        if (!isPaused) {
            isPaused = true;
            awaited = null;
            turn.cancel();
            consumers.forEach(ConsumerSession::pause);
        }
    }

    void resumeIfRoom() {
        if (isPaused && !isReached()) {
            isPaused = false;
            resume();
        }
    }

    private void resume() {
        for (ConsumerSession each : List.copyOf(consumers)) {
            if (!eager.contains(each)) {
                each.unpause();
            }
        }
        if (!isPaused && !eager.isEmpty()) {
            ConsumerSession next = Collections.min(eager, Comparator.comparingLong(each -> each.served));
            if (eager.size() > 1) {
                awaited = next;
                turn = executor.schedule(() -> skip(next), TURN_NANOS);
            }
            next.unpause();
        }
    }

    private void skip(ConsumerSession consumer) {
        if (!isPaused) {
            awaited = null;
            eager.remove(consumer);
            resume();
        }
    }

    /** The channel has closed. */
    void close() {
        turn.cancel();
        eager.clear();
        unacked = 0;
    }
}
