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
    private final Transaction<BufferedPublish, DeliverySession> buffered = new Transaction<>();
    private Phase phase = Phase.NONE;
    private long bufferedBytes;
    /** The number of the first publish of the running commit. */
    private long firstNumber;

    /** The queues of the last held publish. Consecutive publishes to the same queues share the list. */
    private List<QueueHandle> lastQueues = List.of();

    private boolean isWaitingForCopies;
    private boolean isRefused;
    private @Nullable CompletableFuture<Void> pendingCommit;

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

    int publishCount() {
        return buffered.publishCount();
    }

    int settlementCount() {
        return buffered.settlementCount();
    }

    /** Enters transaction mode. Does nothing more when the channel is in it already. */
    public void select(Runnable onSelected) {
        if (publisher.isConfirmMode()) {
            throw new BrokerException(
                    BrokerException.Kind.PRECONDITION_FAILED, "cannot switch from confirm to tx mode");
        }
        if (isSelected()) {
            onSelected.run();
            return;
        }
        phase = Phase.HOLDING;
        publisher.bufferPublishes(this);
        consumers.bufferSettlements(this);
        channel.await(consumers.requestMessageIds(), ignored -> onSelected.run());
    }

    @Override
    public void publish(IncomingPublish incomingPublish, RoutedMessage routed) {
        int bytes = incomingPublish.message().memoryBytes();
        if (!routed.queues().equals(lastQueues)) {
            lastQueues = routed.queues();
            bytes += Integer.BYTES * Math.max(0, lastQueues.size() - 1);
        }
        String refusal = context.window().reserveForTransaction(bytes);
        if (refusal != null) {
            throw tooLarge(refusal);
        }
        bufferedBytes += bytes;
        if (!buffered.publish(new BufferedPublish(
                incomingPublish, new RoutedMessage(routed.message(), lastQueues, routed.replies()), bytes))) {
            throw tooLarge();
        }
        context.readingGate().onPublished();
    }

    @Override
    public void settle(long tag, DeliverySession session, long number, Settlement settlement) {
        if (!buffered.settle(tag, session, number, settlement)) {
            consumers.restore(tag, session, number);
            throw tooLarge();
        }
    }

    private static BrokerException tooLarge() {
        return tooLarge("more than " + Transaction.MAX_OPERATIONS + " publishes and acknowledgements");
    }

    public static BrokerException tooLarge(String reason) {
        return new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "transaction too large: " + reason);
    }

    public void commit(Runnable onCommitted) {
        checkSelected();
        CompletableFuture<Void> commitFuture = new CompletableFuture<>();
        pendingCommit = commitFuture;
        isRefused = false;
        firstNumber = publisher.nextNumber();
        phase = Phase.PUBLISHING;
        advance();
        channel.await(commitFuture, ignored -> onCommitted.run());
    }

    public void rollback() {
        checkSelected();
        discard();
    }

    private void checkSelected() {
        if (!isSelected()) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "channel is not transactional");
        }
    }

    /**
     * Forgets the transaction, because of a rollback or because the channel closes. Its deliveries are unsettled again.
     */
    void discard() {
        buffered.rollback(consumers::restore);
        context.window().releaseForTransaction(bufferedBytes);
        bufferedBytes = 0;
        lastQueues = List.of();
        pendingCommit = null;
    }

    @Override
    public void onPublishResult(long number, boolean isConfirmed) {
        isRefused |= !isConfirmed && number >= firstNumber;
    }

    /** Continues a commit as far as it may: at its start, and whenever queues have answered. */
    @Override
    public void advance() {
        CompletableFuture<Void> commitFuture = pendingCommit;
        if (commitFuture == null || isWaitingForCopies) {
            return;
        }
        if (phase == Phase.PUBLISHING) {
            publishBuffered();
            if (!isWaitingForCopies && buffered.publishCount() == 0 && publisher.inFlightCount() == 0) {
                isRefused |= !isRefused && !settleBuffered();
                phase = Phase.SETTLING;
            }
        }
        if (phase == Phase.SETTLING && publisher.inFlightCount() == 0) {
            phase = Phase.HOLDING;
            pendingCommit = null;
            if (isRefused) {
                commitFuture.completeExceptionally(
                        new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "partial tx completion"));
            } else {
                commitFuture.complete(null);
            }
        }
    }

    /**
     * Publishes as much as the window allows, and always one message: publishes of other channels may fill the window,
     * and their answers do not continue this commit.
     */
    private void publishBuffered() {
        while (publisher.inFlightCount() == 0 || !context.window().isFull()) {
            BufferedPublish next = buffered.pollPublish();
            if (next == null) {
                return;
            }
            CompletionStage<Void> enqueued =
                    publisher.enqueue(next.content, context.vhost().refreshHandles(next.routed));
            if (enqueued != null) {
                isWaitingForCopies = true;
                // The publisher calls advance() at the end of that batch.
                enqueued.thenRun(() -> {
                    isWaitingForCopies = false;
                    if (pendingCommit != null) {
                        release(next);
                    }
                });
                return;
            }
            release(next);
        }
    }

    private void release(BufferedPublish published) {
        bufferedBytes -= published.bytes;
        context.window().releaseForTransaction(published.bytes);
    }

    /**
     * Settles the deliveries of the transaction. Acks are sent twice: first with the message ids, which stay valid when
     * the queue's leader changes, then to the subscriptions, which get new deliveries for them.
     *
     * @return false when the ids of acked messages are unknown, because the queue's leader was lost before it sent them
     */
    private boolean settleBuffered() {
        Map<QueueHandle, IdRangeSetBuilder> ackedIdsByQueue = new IdentityHashMap<>();
        boolean[] hasUnknownIds = new boolean[1];
        buffered.forEachRange((session, from, to, settlement) -> {
            IdRangeSetBuilder ids = ackedIdsByQueue.computeIfAbsent(session.queue(), queue -> new IdRangeSetBuilder());
            Subscription subscription = session.subscription();
            if (settlement == Settlement.ACK) {
                hasUnknownIds[0] |= subscription == null || subscription.collectMessageIds(from, to, ids) <= to - from;
            }
        });
        if (hasUnknownIds[0]) {
            return false;
        }
        applySettlements(false);
        ackedIdsByQueue.forEach((queue, ids) -> publisher.settle(queue, ids.build()));
        applySettlements(true);
        consumers.onSettlementsApplied();
        buffered.clear();
        return true;
    }

    private void applySettlements(boolean forAcks) {
        buffered.forEachRange((session, from, to, settlement) -> {
            if (forAcks == (settlement == Settlement.ACK)) {
                consumers.applySettlement(session, from, to, settlement);
            }
        });
    }
}
