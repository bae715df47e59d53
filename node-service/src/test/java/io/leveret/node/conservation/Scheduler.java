package io.leveret.node.conservation;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs all threads of a cluster on the calling thread, in virtual time and with seeded latencies. */
final class Scheduler implements NodeClock {
    private static final long EPOCH_MILLIS = 1_700_000_000_000L;
    /** Far more than any seed needs. Turns a busy loop into a failure. */
    private static final long MAX_EVENTS = 5_000_000;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Random random;
    private long nowNanos;
    private long eventCount;
    private @Nullable Loop currentLoop;

    private record Event(long atNanos, long sequence, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atNanos == other.atNanos
                    ? Long.compare(sequence, other.sequence)
                    : Long.compare(atNanos, other.atNanos);
        }
    }

    Scheduler(Random random) {
        this.random = random;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public long currentTimeMillis() {
        return EPOCH_MILLIS + elapsedMillis();
    }

    long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos);
    }

    long eventCount() {
        return eventCount;
    }

    private void schedule(Runnable task, long delayNanos) {
        events.add(new Event(nowNanos + Math.max(0, Math.min(delayNanos, Long.MAX_VALUE / 2)), eventCount++, task));
    }

    void advance(long millis) {
        long endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        while (!events.isEmpty() && events.element().atNanos <= endNanos) {
            Event event = events.remove();
            nowNanos = event.atNanos;
            event.task.run();
            if (eventCount > MAX_EVENTS) {
                throw new AssertionError("the cluster is in a busy loop at " + elapsedMillis() + " ms");
            }
        }
        nowNanos = endNanos;
    }

    /** Advances until the condition holds. Fails with the given message after two virtual minutes. */
    void await(BooleanSupplier condition, Supplier<String> message) {
        long startMillis = elapsedMillis();
        while (!condition.getAsBoolean()) {
            long waitedMillis = elapsedMillis() - startMillis;
            if (waitedMillis > TimeUnit.MINUTES.toMillis(2)) {
                throw new AssertionError(message.get());
            }
            advance(1 + waitedMillis / 2);
        }
    }

    <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        await(future::isDone, () -> "a request got no response");
        return future.join();
    }

    /** Creates an event loop that starts each batch after a random delay of up to {@code maxLatencyMicros}. */
    Loop newLoop(int maxLatencyMicros, Runnable afterBatch) {
        return new Loop(maxLatencyMicros, afterBatch);
    }

    /** An event loop with the batching rules of the production one. */
    final class Loop implements SerialExecutor {
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private final ArrayDeque<Runnable> endOfBatchTasks = new ArrayDeque<>();
        private final Map<SerialExecutor, List<Runnable>> handOvers = new HashMap<>();
        private final int maxLatencyMicros;
        private final Runnable afterBatch;
        private boolean isScheduled;
        private boolean isStopped;
        private long frozenUntilNanos;

        private Loop(int maxLatencyMicros, Runnable afterBatch) {
            this.maxLatencyMicros = maxLatencyMicros;
            this.afterBatch = afterBatch;
        }

        @Override
        public boolean inExecutor() {
            return currentLoop == this;
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (!isScheduled) {
                isScheduled = true;
                Scheduler.this.schedule(
                        this::runBatch, TimeUnit.MICROSECONDS.toNanos(1L + random.nextInt(maxLatencyMicros)));
            }
        }

        private void runBatch() {
            if (isStopped) {
                return;
            } else if (nowNanos < frozenUntilNanos) {
                Scheduler.this.schedule(this::runBatch, frozenUntilNanos - nowNanos + random.nextInt(1000));
                return;
            }
            isScheduled = false;
            currentLoop = this;
            for (int remaining = tasks.size(); remaining > 0; remaining--) {
                tasks.remove().run();
            }
            while (!endOfBatchTasks.isEmpty()) {
                endOfBatchTasks.remove().run();
            }
            currentLoop = null;
            afterBatch.run();
        }

        @Override
        public void atEndOfBatch(Runnable task) {
            assertInExecutor();
            endOfBatchTasks.add(task);
        }

        @Override
        public void handOver(SerialExecutor target, Runnable task) {
            assertInExecutor();
            SerialExecutor loop = target.loop();
            List<Runnable> batch = handOvers.computeIfAbsent(loop, key -> new ArrayList<>());
            if (batch.isEmpty()) {
                atEndOfBatch(() -> handOvers.remove(loop).forEach(loop::execute));
            }
            batch.add(target.withErrorHandling(task));
        }

        @Override
        public Cancellable schedule(Runnable task, long delayNanos) {
            AtomicBoolean isCancelled = new AtomicBoolean();
            Runnable unlessCancelled = () -> {
                if (!isCancelled.get()) {
                    task.run();
                }
            };
            Scheduler.this.schedule(() -> execute(unlessCancelled), delayNanos);
            return () -> isCancelled.set(true);
        }

        void freeze(long millis) {
            frozenUntilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        }

        void stop() {
            isStopped = true;
        }
    }
}
