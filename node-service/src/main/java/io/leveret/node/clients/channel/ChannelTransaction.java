package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelPublisher.IncomingPublish;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Implements transactions for one channel. Used on the connection's event loop.
 *
 * <pre>
 * NONE ──select──► HOLDING ──commit──► PUBLISHING ──all confirmed──► SETTLING ──all on disk──► commit-ok, HOLDING
 *                     ▲ └─rollback─┐        └── one nacked ───┬────────────┘
 *                     └────────────┘                          ▼
 *                                             406 partial tx completion: the channel closes
 * </pre>
 *
 * <p>A commit settles deliveries after its publishes are confirmed, and settles none if a queue has refused a publish,
 * so that a client that forwards messages does not lose those it could not publish. The channel runs no other command
 * during a commit. The connection's {@code PublishWindow} limits how many publishes of a commit are in flight.
 */
public final class ChannelTransaction implements ChannelPublisher.PublishBuffer, ChannelConsumers.SettlementBuffer {
    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelPublisher publisher;
    private final ChannelConsumers consumers;
    private final Transaction<BufferedPublish, DeliverySession> buffered = new Transaction<>();
    /** The queues from which the transaction acks or rejects deliveries. */
    private final Set<QueueHandle> settledQueues = new HashSet<>();

    private Phase phase = Phase.NONE;
    private long bufferedBytes;
    /** The sequence number of the first publish of the commit in progress. */
    private long firstNumber;

    /** The queues of the last buffered publish. Consecutive publishes to the same queues share the list. */
    private List<QueueHandle> lastQueues = List.of();

    private boolean isWaitingForCopies;
    private boolean isRefused;
    private @Nullable CompletableFuture<Void> pendingCommit;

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

    /** Enters transaction mode. Idempotent. */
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
    public void publish(IncomingPublish publish, RoutedMessage routed) {
        int bytes = publish.message().memoryBytes();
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
                publish, new RoutedMessage(routed.message(), lastQueues, routed.replies()), bytes))) {
            throw tooLarge();
        }
        context.readingGate().onPublished(false);
    }

    @Override
    public void settle(long tag, DeliverySession session, long number, Settlement settlement) {
        if (!buffered.settle(tag, session, number, settlement)) {
            consumers.restore(tag, session, number);
            throw tooLarge();
        }
        if (!settlement.isRequeue()) {
            settledQueues.add(session.queue());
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
        CompletableFuture<Void> commit = new CompletableFuture<>();
        pendingCommit = commit;
        isRefused = false;
        firstNumber = publisher.nextNumber();
        phase = Phase.PUBLISHING;
        advance();
        channel.await(commit, ignored -> onCommitted.run());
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

    /** Discards the transaction on a rollback or channel close. Its deliveries become unsettled again. */
    void discard() {
        buffered.rollback(consumers::restore);
        settledQueues.clear();
        context.window().releaseForTransaction(bufferedBytes);
        bufferedBytes = 0;
        lastQueues = List.of();
        pendingCommit = null;
    }

    @Override
    public void onPublishResult(long number, boolean isConfirmed) {
        isRefused |= !isConfirmed && number >= firstNumber;
    }

    /** Advances a commit as far as possible. Called when it starts, and whenever queues have responded. */
    @Override
    public void advance() {
        CompletableFuture<Void> commit = pendingCommit;
        if (commit == null || isWaitingForCopies) {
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
                commit.completeExceptionally(
                        new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "partial tx completion"));
            } else {
                commit.complete(null);
            }
        }
    }

    /**
     * Sends buffered publishes up to the connection's limit on unconfirmed ones. Always keeps one in flight, because
     * other channels may exhaust the limit, and their confirms would not resume this commit.
     */
    private void publishBuffered() {
        while (publisher.inFlightCount() == 0 || !context.window().isFull()) {
            BufferedPublish next = buffered.pollPublish();
            if (next == null) {
                return;
            }
            CompletionStage<Void> sent = publisher.enqueue(
                    next.content, context.vhost().refreshHandles(next.routed).flagRetry(settledQueues));
            if (sent != null) {
                isWaitingForCopies = true;
                // No need to call advance() here: the publisher does so at the end of the event loop batch.
                sent.thenRun(() -> {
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
     * Applies the buffered settlements. Acks are sent by message id, which survives a leader change, and then to the
     * subscriptions, to free their prefetch. Returns false if a leader failure left an acked message's id unknown.
     */
    private boolean settleBuffered() {
        Map<QueueHandle, IdRangeSetBuilder> ackedIds = new IdentityHashMap<>();
        boolean[] hasUnknownIds = new boolean[1];
        buffered.forEachRange((session, from, to, settlement) -> {
            IdRangeSetBuilder ids = ackedIds.computeIfAbsent(session.queue(), queue -> new IdRangeSetBuilder());
            Subscription subscription = session.subscription();
            if (settlement == Settlement.ACK) {
                hasUnknownIds[0] |= subscription == null || subscription.collectMessageIds(from, to, ids) <= to - from;
            }
        });
        if (hasUnknownIds[0]) {
            return false;
        }
        applySettlements(false);
        ackedIds.forEach((queue, ids) -> publisher.settle(queue, ids.build()));
        applySettlements(true);
        consumers.onSettlementsApplied();
        buffered.clear();
        settledQueues.clear();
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
