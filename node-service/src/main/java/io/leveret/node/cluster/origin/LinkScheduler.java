package io.leveret.node.cluster.origin;

import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Shares the credit of one link between the consumers that wait for it. Those with little to send are resumed first. The others
 * follow one at a time, least recently served first, for as long as the link stays writable.
 *
 * <p>Thread-safe. Bound: one entry for each consumer.
 */
final class LinkScheduler {
    /** A consumer that waits for credit. */
    interface Waiter {
        SerialExecutor executor();

        /** Called on the executor. The waiter must send by the end of the batch, or compete with the later ones. */
        void onTurn();
    }

    private record Entry(Waiter waiter, boolean isSparse, long ticket) {}

    private final BooleanSupplier isWritable;
    private final AtomicLong lastTicket = new AtomicLong();
    private final PriorityQueue<Entry> waiting = new PriorityQueue<>(
            Comparator.<Entry, Boolean>comparing(each -> !each.isSparse()).thenComparingLong(Entry::ticket));

    private int runningTurns;

    LinkScheduler(BooleanSupplier isWritable) {
        this.isWritable = isWritable;
    }

    /** A place behind all earlier tickets. A consumer keeps its ticket until it has sent something. */
    long newTicket() {
        return lastTicket.incrementAndGet();
    }

    /** @param isSparse whether the waiter has little to send */
    void await(Waiter waiter, boolean isSparse, long ticket) {
        synchronized (this) {
            waiting.add(new Entry(waiter, isSparse, ticket));
        }
        resumeNext(); // the link may have become writable meanwhile
    }

    /** Starts the next turns, unless one is running or the link has no credit. */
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
        if (runningTurns > 0 || waiting.isEmpty() || !isWritable.getAsBoolean()) {
            return List.of();
        }
        List<Waiter> next = new ArrayList<>();
        do {
            next.add(waiting.remove().waiter());
        } while (!waiting.isEmpty() && waiting.element().isSparse());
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
