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
 * Records the most recently published messages while a user is watching the queue. A queue with fast consumers is
 * nearly always empty, so its content alone would show nothing. Owned by the queue's executor. Holds at most
 * {@link #MAX_MESSAGES} messages, with bodies truncated to {@link #MAX_BODY_BYTES}.
 */
public final class RecentMessages implements QueueLog {
    public static final int MAX_MESSAGES = 50;

    private static final int MAX_BODY_BYTES = 4096;

    /** How long recording continues after a request. Must exceed the management UI's longest refresh interval. */
    private static final long WATCH_DURATION_NANOS = TimeUnit.SECONDS.toNanos(90);

    private final QueueLog log;
    private final SerialExecutor executor;
    private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>(0);

    /** Timer that stops the recording, or null if messages are not being recorded. */
    private @Nullable Cancellable watchTimer;

    /** Wraps a leader's log to observe the events appended to it. */
    public RecentMessages(QueueLog log, SerialExecutor executor) {
        this.log = log;
        this.executor = executor;
    }

    /** A recent message, with its full body length. The preview may be truncated, or null if it was not read. */
    public record Arrival(
            MessageId id, int bodyBytes, @Nullable Message preview) {
        /** Creates an instance, truncating a long body. */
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

    /** Starts or extends the recording of published messages, and returns those recorded so far. */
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
