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
 * empty, so its content alone would show nothing. Owned by the queue's executor. Bound: {@link #MESSAGES_MAX} messages,
 * with {@link #BODY_BYTES_MAX} of each body.
 */
public final class RecentMessages implements QueueLog {
    /** How many messages a tail has. */
    public static final int MESSAGES_MAX = 50;

    private static final int BODY_BYTES_MAX = 4096;

    /** Longer than the slowest refresh of a page. */
    private static final long WATCHED_NANOS = TimeUnit.SECONDS.toNanos(90);

    private final QueueLog log;
    private final SerialExecutor executor;
    private final ArrayDeque<Arrival> last = new ArrayDeque<>(0);

    /** Ends the watch; null while nobody watches. */
    private @Nullable Cancellable end;

    /** Stands between a leader and its log. */
    public RecentMessages(QueueLog log, SerialExecutor executor) {
        this.log = log;
        this.executor = executor;
    }

    /**
     * A message with the beginning of its body.
     *
     * @param bodyBytes the length of the whole body
     * @param beginning null if the message was not read
     */
    public record Arrival(
            MessageId id, int bodyBytes, @Nullable Message beginning) {
        /** Cuts the body if it is long. */
        public static Arrival of(MessageId id, Message message) {
            byte[] body = message.body();
            return new Arrival(
                    id,
                    body.length,
                    body.length <= BODY_BYTES_MAX
                            ? message
                            : new Message(
                                    message.exchange(),
                                    message.routingKey(),
                                    message.header(),
                                    Arrays.copyOf(body, BODY_BYTES_MAX),
                                    message.isPersistent()));
        }
    }

    @Override
    public MessageId append(QueueEvent event) {
        MessageId id = log.append(event);
        if (end != null && event instanceof QueueEvent.Published published) {
            if (last.size() == MESSAGES_MAX) {
                last.remove();
            }
            last.add(Arrival.of(id, published.message()));
        }
        return id;
    }

    /** Begins or prolongs the watch, and returns what it has seen. */
    public List<Arrival> watch() {
        if (end != null) {
            end.cancel();
        }
        end = executor.schedule(this::forget, WATCHED_NANOS);
        return List.copyOf(last);
    }

    private void forget() {
        end = null;
        last.clear();
    }
}
