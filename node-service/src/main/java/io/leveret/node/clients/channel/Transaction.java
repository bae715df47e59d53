package io.leveret.node.clients.channel;

import io.leveret.node.broker.queue.Subscription.Settlement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The publishes and settlements that a transaction of one channel holds, each in the order they came. Pure.
 *
 * <pre>
 * publish, settle ──► held ──commit──► publishes are taken one by one; then settlements, as ranges of deliveries
 *                       └────rollback──► publishes are forgotten, and deliveries are unsettled again
 * </pre>
 *
 * <p>Bound: {@link #MAX_OPERATIONS} publishes and settlements; their bytes are bounded with those of the connection's other
 * transactions ({@code PublishWindow.reserveForTransaction}).
 *
 * @param <P> a publish
 * @param <S> where a delivery came from
 */
final class Transaction<P, S> {
    /** A commit of this size takes seconds. */
    static final int MAX_OPERATIONS = 1 << 17;

    private final ArrayDeque<P> publishes = new ArrayDeque<>();
    private final List<PendingSettlement<S>> settlements = new ArrayList<>();

    /** The settlement of one delivery. */
    private record PendingSettlement<S>(long tag, S source, long number, Settlement settlement) {}

    /** Holds a publish. @return false when the transaction is full: the publish is not held then */
    boolean publish(P publish) {
        return hasCapacity() && publishes.add(publish);
    }

    /** Holds a settlement. @return false when the transaction is full: the settlement is not held then */
    boolean settle(long tag, S source, long number, Settlement settlement) {
        return hasCapacity() && settlements.add(new PendingSettlement<>(tag, source, number, settlement));
    }

    private boolean hasCapacity() {
        return publishes.size() + settlements.size() < MAX_OPERATIONS;
    }

    /** The number of publishes held. */
    int publishCount() {
        return publishes.size();
    }

    /** The number of settlements held. */
    int settlementCount() {
        return settlements.size();
    }

    /** Removes and returns the next publish of a commit; null when there is none. */
    @Nullable
    P pollPublish() {
        return publishes.poll();
    }

    /** Visits all settlements of a commit. They stay held until {@link #clear} or {@link #rollback}. */
    void forEachRange(SettlementRangeVisitor<S> visitor) {
        int from = 0;
        for (int i = 1; i <= settlements.size(); i++) {
            if (i == settlements.size() || !isContiguous(settlements.get(i - 1), settlements.get(i))) {
                PendingSettlement<S> first = settlements.get(from);
                visitor.visit(first.source, first.number, settlements.get(i - 1).number, first.settlement);
                from = i;
            }
        }
    }

    private static <S> boolean isContiguous(PendingSettlement<S> previous, PendingSettlement<S> next) {
        return previous.source == next.source
                && previous.number + 1 == next.number
                && previous.settlement == next.settlement;
    }

    /** The commit is complete: the next transaction begins empty. */
    void clear() {
        publishes.clear();
        settlements.clear();
    }

    /** Forgets everything, and returns the deliveries to be settled again. */
    void rollback(DeliveryRestorer<S> restorer) {
        for (PendingSettlement<S> settlement : settlements) {
            restorer.restore(settlement.tag, settlement.source, settlement.number);
        }
        clear();
    }

    /** Visits settlements in the order they came. */
    @FunctionalInterface
    interface SettlementRangeVisitor<S> {
        /** The client has settled deliveries from..to of the source, inclusive, in the same way. */
        void visit(S source, long from, long to, Settlement settlement);
    }

    /** Receives the deliveries that are unsettled again. */
    @FunctionalInterface
    interface DeliveryRestorer<S> {
        void restore(long tag, S source, long number);
    }
}
