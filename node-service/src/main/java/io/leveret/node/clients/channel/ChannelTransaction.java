package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelPublisher.IncomingPublish;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of one channel. Used on the connection's event loop.
 *
 * <pre>
 * NONE ──select──► HOLDING ──commit──► PUBLISHING ──all confirmed──► SETTLING ──all on disk──► commit-ok, HOLDING
 *                     ▲ └─rollback─┐        └── one nacked ───┬────────────┘
 *                     └────────────┘                          ▼
 *                                             406 partial tx completion: the channel closes
 * </pre>
 *
 * <p>A commit settles deliveries after its publishes are confirmed, and settles none when a queue has refused a
 * publish: a client that forwards messages must not lose those that it could not publish. The channel runs no other
 * command during a commit. The connection's {@code PublishWindow} limits how many publishes of a commit are on their
 * way at a time.
 */
public final class ChannelTransaction implements ChannelPublisher.PublishBuffer, ChannelConsumers.SettlementBuffer {
    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelPublisher publisher;
    private final ChannelConsumers consumers;
    private final Transaction<BufferedPublish, DeliverySession> held = new Transaction<>();
    private Phase phase = Phase.NONE;
    private long heldBytes;
    /** The number of the first publish of the running commit. */
    private long firstNumber;

    /** The queues of the last held publish. Consecutive publishes to the same queues share the list. */
    private List<QueueHandle> lastQueues = List.of();

    private boolean isWaitingForCopies;
    private boolean isRefused;
    private @Nullable CompletableFuture<Void> committing;

    /** A publish that waits for the commit. */
    private record BufferedPublish(IncomingPublish content, RoutedMessage routed, int bytes) {}

    private enum Phase {
        NONE,
        HOLDING,
        PUBLISHING,
        SETTLING
    }

    ChannelTransaction(
            ChannelContext channel, ConnectionContext context, ChannelPublisher publisher, ChannelConsumers consumers) {
        this.channel = channel;
        this.context = context;
        this.publisher = publisher;
        this.consumers = consumers;
    }

    boolean isSelected() {
        return phase != Phase.NONE;
    }

    int publishes() {
        return held.publishes();
    }

    int settlements() {
        return held.settlements();
    }

    /** Enters transaction mode. Does nothing more when the channel is in it already. */
    public void select(Runnable done) {
        if (publisher.isConfirm()) {
            throw new BrokerException(
                    BrokerException.Kind.PRECONDITION_FAILED, "cannot switch from confirm to tx mode");
        }
        if (isSelected()) {
            done.run();
            return;
        }
        phase = Phase.HOLDING;
        publisher.holdPublishes(this);
        consumers.holdSettlements(this);
        channel.await(consumers.identify(), nothing -> done.run());
    }

    @Override
    public void publish(IncomingPublish content, RoutedMessage routed) {
        int bytes = content.message().memoryBytes();
        if (!routed.queues().equals(lastQueues)) {
            lastQueues = routed.queues();
            bytes += Integer.BYTES * Math.max(0, lastQueues.size() - 1);
        }
        String refusal = context.window().hold(bytes);
        if (refusal != null) {
            throw tooLarge(refusal);
        }
        heldBytes += bytes;
        if (!held.publish(new BufferedPublish(
                content, new RoutedMessage(routed.message(), lastQueues, routed.replies()), bytes))) {
            throw tooLarge();
        }
        context.reading().published();
    }

    @Override
    public void settle(long tag, DeliverySession session, long number, Settlement settlement) {
        if (!held.settle(tag, session, number, settlement)) {
            consumers.restore(tag, session, number);
            throw tooLarge();
        }
    }

    private static BrokerException tooLarge() {
        return tooLarge("more than " + Transaction.STEPS_MAX + " publishes and acknowledgements");
    }

    public static BrokerException tooLarge(String why) {
        return new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "transaction too large: " + why);
    }

    public void commit(Runnable committed) {
        checkSelected();
        CompletableFuture<Void> done = new CompletableFuture<>();
        committing = done;
        isRefused = false;
        firstNumber = publisher.nextNumber();
        phase = Phase.PUBLISHING;
        advance();
        channel.await(done, nothing -> committed.run());
    }

    public void rollback() {
        checkSelected();
        end();
    }

    private void checkSelected() {
        if (!isSelected()) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "channel is not transactional");
        }
    }

    /**
     * Forgets the transaction, because of a rollback or because the channel closes. Its deliveries are unsettled again.
     */
    void end() {
        held.rollback(consumers::restore);
        context.window().release(heldBytes);
        heldBytes = 0;
        lastQueues = List.of();
        committing = null;
    }

    @Override
    public void answered(long number, boolean isConfirmed) {
        isRefused |= !isConfirmed && number >= firstNumber;
    }

    /** Continues a commit as far as it may: at its start, and whenever queues have answered. */
    @Override
    public void advance() {
        CompletableFuture<Void> done = committing;
        if (done == null || isWaitingForCopies) {
            return;
        }
        if (phase == Phase.PUBLISHING) {
            publishHeld();
            if (!isWaitingForCopies && held.publishes() == 0 && publisher.unanswered() == 0) {
                isRefused |= !isRefused && !settleHeld();
                phase = Phase.SETTLING;
            }
        }
        if (phase == Phase.SETTLING && publisher.unanswered() == 0) {
            phase = Phase.HOLDING;
            committing = null;
            if (isRefused) {
                done.completeExceptionally(
                        new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "partial tx completion"));
            } else {
                done.complete(null);
            }
        }
    }

    /**
     * Publishes as much as the window allows, and always one message: publishes of other channels may fill the window,
     * and their answers do not continue this commit.
     */
    private void publishHeld() {
        while (publisher.unanswered() == 0 || !context.window().isFull()) {
            BufferedPublish next = held.nextPublish();
            if (next == null) {
                return;
            }
            CompletionStage<Void> enqueued =
                    publisher.enqueue(next.content, context.vhost().current(next.routed));
            if (enqueued != null) {
                isWaitingForCopies = true;
                // The publisher calls advance() at the end of that batch.
                enqueued.thenRun(() -> {
                    isWaitingForCopies = false;
                    if (committing != null) {
                        release(next);
                    }
                });
                return;
            }
            release(next);
        }
    }

    private void release(BufferedPublish published) {
        heldBytes -= published.bytes;
        context.window().release(published.bytes);
    }

    /**
     * Settles the deliveries of the transaction. Acks are sent twice: first with the message ids, which stay valid when
     * the queue's leader changes, then to the subscriptions, which get new deliveries for them.
     *
     * @return false when the ids of acked messages are unknown, because the queue's leader was lost before it sent them
     */
    private boolean settleHeld() {
        Map<QueueHandle, IdRangeSetBuilder> acked = new IdentityHashMap<>();
        boolean[] isUnknown = new boolean[1];
        held.forEachRun((session, from, to, settlement) -> {
            IdRangeSetBuilder ids = acked.computeIfAbsent(session.queue(), queue -> new IdRangeSetBuilder());
            Subscription at = session.subscription();
            if (settlement == Settlement.ACK) {
                isUnknown[0] |= at == null || at.identified(from, to, ids) <= to - from;
            }
        });
        if (isUnknown[0]) {
            return false;
        }
        apply(false);
        acked.forEach((queue, ids) -> publisher.settle(queue, ids.build()));
        apply(true);
        consumers.applied();
        held.done();
        return true;
    }

    private void apply(boolean isOfAcks) {
        held.forEachRun((session, from, to, settlement) -> {
            if (isOfAcks == (settlement == Settlement.ACK)) {
                consumers.apply(session, from, to, settlement);
            }
        });
    }
}
