package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last messages that came into a queue while somebody watches it. A queue with quick consumers is nearly always
 * empty, so its content alone would show nothing. Owned by the queue's executor. Bound: {@link #MAX_MESSAGES} messages,
 * with {@link #MAX_BODY_BYTES} of each body.
 */
public final class RecentMessages implements QueueLog {
    /** How many messages a tail has. */
    public static final int MAX_MESSAGES = 50;

    private static final int MAX_BODY_BYTES = 4096;

    /** Longer than the slowest refresh of a page. */
    private static final long WATCH_DURATION_NANOS = TimeUnit.SECONDS.toNanos(90);

    private final QueueLog log;
    private final SerialExecutor executor;
    private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>(0);

    /** Ends the watch; null while nobody watches. */
    private @Nullable Cancellable watchTimer;

    /** Stands between a leader and its log. */
    public RecentMessages(QueueLog log, SerialExecutor executor) {
        this.log = log;
        this.executor = executor;
    }

    /**
     * A message with the beginning of its body.
     *
     * @param bodyBytes the length of the whole body
     * @param preview null if the message was not read
     */
    public record Arrival(
            MessageId id, int bodyBytes, @Nullable Message preview) {
        /** Cuts the body if it is long. */
        public static Arrival of(MessageId id, Message message) {
            byte[] body = message.body();
            return new Arrival(
                    id,
                    body.length,
                    body.length <= MAX_BODY_BYTES
                            ? message
                            : new Message(
                                    message.exchange(),
                                    message.routingKey(),
                                    message.header(),
                                    Arrays.copyOf(body, MAX_BODY_BYTES),
                                    message.isPersistent()));
        }
    }

    @Override
    public MessageId append(QueueEvent event) {
        MessageId id = log.append(event);
        if (watchTimer != null && event instanceof QueueEvent.Published published) {
            if (arrivals.size() == MAX_MESSAGES) {
                arrivals.remove();
            }
            arrivals.add(Arrival.of(id, published.message()));
        }
        return id;
    }

    /** Begins or prolongs the watch, and returns what it has seen. */
    public List<Arrival> watch() {
        if (watchTimer != null) {
            watchTimer.cancel();
        }
        watchTimer = executor.schedule(this::stopWatching, WATCH_DURATION_NANOS);
        return List.copyOf(arrivals);
    }

    private void stopWatching() {
        watchTimer = null;
        arrivals.clear();
    }
}
