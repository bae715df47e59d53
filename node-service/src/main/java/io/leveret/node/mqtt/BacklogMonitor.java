package io.leveret.node.mqtt;

import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.runtime.Cancellable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes the client of a clean session whose QoS 1 queue exceeds its {@link BacklogLimits}. It polls the queue once a
 * second, but only while the client may be behind, so an idle or prompt device costs no timer. A stall is counted in
 * polls, so that a pause of this node is not held against the client. Owned by the connection's event loop.
 */
final class BacklogMonitor {
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** So many unacknowledged deliveries start the polls, even if the prefetch allows more. */
    private static final int MAX_PROMPT_DELIVERIES = 10;
    /** A socket that fills up gives no signal, so the polls also start whenever this much has been sent. */
    private static final int MAX_UNCHECKED_BYTES = 16 << 10;

    private static final int PACKET_OVERHEAD_BYTES = 64;

    private final SessionContext session;
    private final IntSupplier inFlightCount;
    private final int window;
    private @Nullable Cancellable poll;
    private long uncheckedBytes;
    private long settledCount;
    private int stalledPolls;
    private boolean hasAcked;
    private boolean isClosed;

    BacklogMonitor(SessionContext session, IntSupplier inFlightCount) {
        this.session = session;
        this.inFlightCount = inFlightCount;
        window = Math.min(
                MAX_PROMPT_DELIVERIES,
                Math.min(session.config().prefetch(), session.options().receiveMaximum()));
    }

    /** Called after a live message of any of the connection's queues was written. */
    void onSent(int payloadBytes) {
        uncheckedBytes += payloadBytes + PACKET_OVERHEAD_BYTES;
        if (poll == null && mayBeBehind()) {
            start();
        }
    }

    void onAck() {
        hasAcked = true;
    }

    /** Starts the polls, unless they are running. They end by themselves when the client has caught up. */
    void start() {
        if (poll == null) {
            stalledPolls = 0;
            schedule();
        }
    }

    private boolean mayBeBehind() {
        return inFlightCount.getAsInt() >= window
                || uncheckedBytes >= MAX_UNCHECKED_BYTES
                || !session.connection().sendBuffer().isWritable();
    }

    private void schedule() {
        if (!isClosed) {
            poll = session.connection().executor().schedule(this::poll, POLL_NANOS);
        }
    }

    private void poll() {
        ConnectionContext context = session.connection();
        QueueHandle queue = context.vhost().findQueue(session.options().queue(1), context.owner());
        if (queue == null) {
            poll = null;
            return;
        }
        uncheckedBytes = 0;
        queue.statistics().thenAccept(stats -> context.executor().execute(() -> check(queue, stats)));
    }

    private void check(QueueHandle queue, @Nullable QueueStatistics stats) {
        if (isClosed || stats == null) {
            schedule();
            return;
        }
        ConnectionContext context = session.connection();
        // While the node does not read from the client, it cannot see any acks.
        boolean isExcused =
                context.readingGate().isBlocked() || context.readingGate().isWindowClosed();
        // A message that was published with QoS 0 is settled without an ack.
        stalledPolls = isExcused || hasAcked || stats.acked() != settledCount ? 0 : stalledPolls + 1;
        hasAcked = false;
        settledCount = stats.acked();
        String violation = session.config()
                .backlogLimits()
                .findViolation(
                        context.vhost().queueSettings(queue.name()),
                        stats.messages(),
                        stats.readyBytes() + stats.unackedBytes(),
                        stalledPolls);
        if (violation != null) {
            closeClient(queue, stats.messages(), violation);
        } else if (stats.messages() > 0 || mayBeBehind()) {
            schedule();
        } else {
            poll = null;
        }
    }

    private void closeClient(QueueHandle queue, long messages, String violation) {
        ConnectionContext context = session.connection();
        context.vhost()
                .recordExclusiveDeletion(
                        queue.name(),
                        new DroppedMessages(messages, false),
                        new Removal.Requester(
                                context.login().user().value(),
                                TimelineEntry.Author.MQTT,
                                "The connection " + context.name() + " was closed, because " + violation + "."));
        session.fail(new MqttException(Reason.QUOTA_EXCEEDED, violation));
    }

    void close() {
        isClosed = true;
        if (poll != null) {
            poll.cancel();
        }
    }
}
