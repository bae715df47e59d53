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
 * <p>Bound: {@link #STEPS_MAX} publishes and settlements; their bytes are bounded with those of the connection's other
 * transactions ({@code PublishWindow.hold}).
 *
 * @param <P> a publish
 * @param <S> where a delivery came from
 */
final class Transaction<P, S> {
    /** A commit of this size takes seconds. */
    static final int STEPS_MAX = 1 << 17;

    private final ArrayDeque<P> publishes = new ArrayDeque<>();
    private final List<PendingSettlement<S>> settlements = new ArrayList<>();

    /** The settlement of one delivery. */
    private record PendingSettlement<S>(long tag, S source, long number, Settlement settlement) {}

    /** Holds a publish. @return false when the transaction is full: the publish is not held then */
    boolean publish(P publish) {
        return hasRoom() && publishes.add(publish);
    }

    /** Holds a settlement. @return false when the transaction is full: the settlement is not held then */
    boolean settle(long tag, S source, long number, Settlement settlement) {
        return hasRoom() && settlements.add(new PendingSettlement<>(tag, source, number, settlement));
    }

    private boolean hasRoom() {
        return publishes.size() + settlements.size() < STEPS_MAX;
    }

    /** The number of publishes held. */
    int publishes() {
        return publishes.size();
    }

    /** The number of settlements held. */
    int settlements() {
        return settlements.size();
    }

    /** Removes and returns the next publish of a commit; null when there is none. */
    @Nullable
    P nextPublish() {
        return publishes.poll();
    }

    /** Visits all settlements of a commit. They stay held until {@link #done} or {@link #rollback}. */
    void forEachRun(SettlementRangeVisitor<S> visitor) {
        int from = 0;
        for (int at = 1; at <= settlements.size(); at++) {
            if (at == settlements.size() || !isNext(settlements.get(at - 1), settlements.get(at))) {
                PendingSettlement<S> first = settlements.get(from);
                visitor.run(first.source, first.number, settlements.get(at - 1).number, first.settlement);
                from = at;
            }
        }
    }

    private static <S> boolean isNext(PendingSettlement<S> last, PendingSettlement<S> next) {
        return last.source == next.source && last.number + 1 == next.number && last.settlement == next.settlement;
    }

    /** The commit is complete: the next transaction begins empty. */
    void done() {
        publishes.clear();
        settlements.clear();
    }

    /** Forgets everything, and returns the deliveries to be settled again. */
    void rollback(DeliveryRestorer<S> restore) {
        for (PendingSettlement<S> each : settlements) {
            restore.restore(each.tag, each.source, each.number);
        }
        done();
    }

    /** Visits settlements in the order they came. */
    @FunctionalInterface
    interface SettlementRangeVisitor<S> {
        /** The client has settled deliveries from..to of the source, inclusive, in the same way. */
        void run(S source, long from, long to, Settlement settlement);
    }

    /** Receives the deliveries that are unsettled again. */
    @FunctionalInterface
    interface DeliveryRestorer<S> {
        void restore(long tag, S source, long number);
    }
}
