package io.leveret.node.cluster.origin;

import io.leveret.node.cluster.peer.Reserve;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Shares an inter-node link's flow-control credit fairly among the consumers that are waiting for it. Each round
 * resumes all sparse consumers (those with little to send), plus the least recently served of the rest. Rounds repeat
 * as long as the link stays writable. While it is full, a consumer needs a {@link Reserve}.
 *
 * <p>The credit may be gone before a resumed consumer can send, for example while it reads from disk. So each round
 * allows one message beyond the credit: the <em>overdraft</em>. Unused overdrafts do not accumulate.
 *
 * <p>Thread-safe. Holds at most one entry per consumer.
 */
final class LinkScheduler {
    interface Waiter {
        SerialExecutor executor();

        /** Called on the waiter's executor when it may send. Its turn lasts until the end of the event loop's batch. */
        void onTurn();
    }

    private record Entry(Waiter waiter, long ticket) {}

    private final BooleanSupplier isWritable;
    private final Predicate<Reserve> hasReserve;
    private final AtomicLong lastTicket = new AtomicLong();
    private final PriorityQueue<Entry> sparseWaiters = new PriorityQueue<>(Comparator.comparingLong(Entry::ticket));
    private final PriorityQueue<Entry> bulkWaiters = new PriorityQueue<>(Comparator.comparingLong(Entry::ticket));

    private int runningTurns;
    private volatile boolean hasOverdraft;

    LinkScheduler(BooleanSupplier isWritable, Predicate<Reserve> hasReserve) {
        this.isWritable = isWritable;
        this.hasReserve = hasReserve;
    }

    /** Returns a ticket for the last place in line. A consumer keeps its ticket until it has sent something. */
    long newTicket() {
        return lastTicket.incrementAndGet();
    }

    /** @param isSparse whether the waiter has little to send */
    void enqueue(Waiter waiter, boolean isSparse, long ticket) {
        synchronized (this) {
            (isSparse ? sparseWaiters : bulkWaiters).add(new Entry(waiter, ticket));
        }
        resumeNext(); // the link may have become writable meanwhile
    }

    boolean hasOverdraft() {
        return hasOverdraft;
    }

    void useOverdraft() {
        hasOverdraft = false;
    }

    /** Resumes the next group of waiting consumers, unless the previous group is still sending or the link is full. */
    void resumeNext() {
        for (Waiter next : pollNext()) {
            next.executor().execute(() -> {
                try {
                    next.onTurn();
                } finally {
                    next.executor().loop().atEndOfBatch(this::endTurn);
                }
            });
        }
    }

    private synchronized List<Waiter> pollNext() {
        if (runningTurns > 0 || (sparseWaiters.isEmpty() && bulkWaiters.isEmpty())) {
            return List.of();
        }
        boolean hasCredit = isWritable.getAsBoolean();
        List<Waiter> next = new ArrayList<>();
        boolean maySendBulk = hasCredit || hasReserve.test(Reserve.BULK);
        if (maySendBulk || hasReserve.test(Reserve.SPARSE)) {
            while (!sparseWaiters.isEmpty()) {
                next.add(sparseWaiters.remove().waiter());
            }
        }
        if (maySendBulk && !bulkWaiters.isEmpty()) {
            next.add(bulkWaiters.remove().waiter());
        }
        if (hasCredit) {
            hasOverdraft = true;
        }
        runningTurns = next.size();
        return next;
    }

    private void endTurn() {
        synchronized (this) {
            runningTurns--;
        }
        resumeNext();
    }
}
