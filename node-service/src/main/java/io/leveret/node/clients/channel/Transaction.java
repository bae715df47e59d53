package io.leveret.node.clients.channel;

import io.leveret.node.broker.queue.Subscription.Settlement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the publishes and settlements of a channel's transaction, each in arrival order. Deterministic.
 *
 * <pre>
 * publish, settle ──► held ──commit──► publishes are taken one by one; then settlements, as ranges of deliveries
 *                       └────rollback──► publishes are discarded, and deliveries are unsettled again
 * </pre>
 *
 * <p>Holds at most {@link #MAX_OPERATIONS} publishes and settlements. All transactions of a connection share one byte
 * limit ({@code PublishWindow.reserveForTransaction}). Back-pressure cannot replace these limits, because the commit
 * arrives on the same socket as the publishes.
 *
 * @param <P> the publish type
 * @param <S> the source of a delivery
 */
final class Transaction<P, S> {
    /** Maximum number of buffered operations. A commit of this size takes seconds. */
    static final int MAX_OPERATIONS = 1 << 17;

    private final ArrayDeque<P> publishes = new ArrayDeque<>(0);
    private final List<PendingSettlement<S>> settlements = new ArrayList<>();

    private record PendingSettlement<S>(long tag, S source, long number, Settlement settlement) {}

    /** Buffers a publish. Returns false, without buffering it, if the transaction is full. */
    boolean publish(P publish) {
        return hasCapacity() && publishes.add(publish);
    }

    /** Buffers a settlement. Returns false, without buffering it, if the transaction is full. */
    boolean settle(long tag, S source, long number, Settlement settlement) {
        return hasCapacity() && settlements.add(new PendingSettlement<>(tag, source, number, settlement));
    }

    private boolean hasCapacity() {
        return publishes.size() + settlements.size() < MAX_OPERATIONS;
    }

    int publishCount() {
        return publishes.size();
    }

    int settlementCount() {
        return settlements.size();
    }

    /** Removes and returns the next publish to commit, or null if there is none. */
    @Nullable
    P pollPublish() {
        return publishes.poll();
    }

    /** Visits all settlements, merged into ranges. They stay buffered until {@link #clear} or {@link #rollback}. */
    void forEachRange(RangeVisitor<S> visitor) {
        int from = 0;
        for (int i = 1; i <= settlements.size(); i++) {
            if (i == settlements.size() || !isContiguous(settlements.get(i - 1), settlements.get(i))) {
                PendingSettlement<S> first = settlements.get(from);
                visitor.visit(first.source, first.number, settlements.get(i - 1).number, first.settlement);
                from = i;
            }
        }
    }

    private static <S> boolean isContiguous(PendingSettlement<S> prev, PendingSettlement<S> next) {
        return prev.source == next.source && prev.number + 1 == next.number && prev.settlement == next.settlement;
    }

    /** Empties the buffers for the next transaction. Called when a commit completes. */
    void clear() {
        publishes.clear();
        settlements.clear();
    }

    /** Discards all buffered operations, and passes the deliveries back so that they can be settled again. */
    void rollback(DeliveryRestorer<S> restorer) {
        for (PendingSettlement<S> settlement : settlements) {
            restorer.restore(settlement.tag, settlement.source, settlement.number);
        }
        clear();
    }

    /** Visits ranges of settlements in arrival order. */
    @FunctionalInterface
    interface RangeVisitor<S> {
        /** Called for an inclusive range of one subscription's deliveries that the client settled in the same way. */
        void visit(S source, long from, long to, Settlement settlement);
    }

    /** Receives the deliveries that a rollback makes unsettled again. */
    @FunctionalInterface
    interface DeliveryRestorer<S> {
        void restore(long tag, S source, long number);
    }
}
