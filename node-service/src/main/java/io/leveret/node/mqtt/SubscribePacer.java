package io.leveret.node.mqtt;

import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Limits the subscription batches that an event loop starts between two polls of its sockets. A loop handles all ready
 * sockets in one pass, so thousands of returning devices would otherwise starve its links until they time out.
 *
 * <p>Thread-safe. Holds at most one waiter per connection, and has no timer while it is idle.
 */
public final class SubscribePacer {
    static final int TURNS_PER_ROUND = 32;
    private static final long ROUND_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Map<SerialExecutor, LoopQueue> queues = new ConcurrentHashMap<>();

    /** Must be called on the executor. The stages of a loop complete on it, in order. */
    CompletionStage<Void> requestTurn(SerialExecutor executor) {
        return queues.computeIfAbsent(executor.loop(), LoopQueue::new).requestTurn();
    }

    private static final class LoopQueue {
        private final SerialExecutor loop;
        private final ArrayDeque<CompletableFuture<Void>> waiters = new ArrayDeque<>();
        private int usedTurns;

        LoopQueue(SerialExecutor loop) {
            this.loop = loop;
        }

        CompletionStage<Void> requestTurn() {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            waiters.add(turn);
            if (waiters.size() == 1) {
                grantTurns();
            }
            return turn;
        }

        private void grantTurns() {
            while (usedTurns < TURNS_PER_ROUND && !waiters.isEmpty()) {
                if (usedTurns++ == 0) {
                    // Unlike a submitted task, a timer lets the loop poll its sockets first.
                    loop.schedule(this::startRound, ROUND_INTERVAL_NANOS);
                }
                waiters.remove().complete(null);
            }
        }

        private void startRound() {
            usedTurns = 0;
            grantTurns();
        }
    }
}
