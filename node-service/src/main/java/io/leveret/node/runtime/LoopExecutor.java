package io.leveret.node.runtime;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** A {@link SerialExecutor} backed by an event loop. An uncaught exception is a bug, and halts the node. */
final class LoopExecutor implements SerialExecutor {
    private final EventLoop loop;
    private final FaultHandler faultHandler;
    /** Tasks to run at the end of the current batch, at most one per component. Accessed on the loop only. */
    private final ArrayDeque<Runnable> endOfBatchTasks = new ArrayDeque<>();

    /** Tasks for other executors, buffered by target until the current batch ends. Accessed on the loop only. */
    private final Map<SerialExecutor, ArrayList<Runnable>> pendingHandOvers = new IdentityHashMap<>();

    private final Runnable endBatchTask = this::endBatch;
    private boolean isEndOfBatchScheduled;

    LoopExecutor(EventLoop loop, FaultHandler faultHandler) {
        this.loop = loop;
        this.faultHandler = faultHandler;
    }

    EventLoop eventLoop() {
        return loop;
    }

    @Override
    public boolean inExecutor() {
        return loop.inEventLoop();
    }

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(() -> runGuarded(task));
        } catch (RejectedExecutionException e) {
            rethrowUnlessStopping(e);
        }
    }

    /**
     * Drops a task that is rejected during shutdown. The loops stop one after another, so a running loop may still
     * submit tasks to a stopped one, and a stopping loop's last tasks may submit more.
     */
    private void rethrowUnlessStopping(RejectedExecutionException rejected) {
        if (!loop.isShuttingDown()) {
            throw rejected;
        }
    }

    @Override
    public void atEndOfBatch(Runnable task) {
        assertInExecutor();
        endOfBatchTasks.add(task);
        if (!isEndOfBatchScheduled) {
            isEndOfBatchScheduled = true;
            try {
                ((SingleThreadEventLoop) loop).executeAfterEventLoopIteration(endBatchTask);
            } catch (RejectedExecutionException e) {
                rethrowUnlessStopping(e);
            }
        }
    }

    @Override
    public void handOver(SerialExecutor target, Runnable task) {
        assertInExecutor();
        SerialExecutor loop = target.loop();
        ArrayList<Runnable> tasks = pendingHandOvers.computeIfAbsent(loop, key -> new ArrayList<>());
        if (tasks.isEmpty()) {
            atEndOfBatch(() -> flushHandOvers(loop));
        }
        tasks.add(target.withErrorHandling(task));
    }

    private void flushHandOvers(SerialExecutor target) {
        ArrayList<Runnable> tasks = pendingHandOvers.put(target, new ArrayList<>());
        if (tasks != null) {
            target.execute(() -> tasks.forEach(LoopExecutor.this::runGuarded));
        }
    }

    private void endBatch() {
        // Also run tasks that are added while draining, because they result from the current batch.
        for (Runnable task = endOfBatchTasks.poll(); task != null; task = endOfBatchTasks.poll()) {
            runGuarded(task);
        }
        isEndOfBatchScheduled = false;
    }

    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
        try {
            ScheduledFuture<?> future = loop.schedule(() -> runGuarded(task), delayNanos, TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException e) {
            rethrowUnlessStopping(e);
            return () -> {};
        }
    }

    @SuppressWarnings("IllegalCatch") // last-resort handler for unexpected exceptions
    private void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            faultHandler.onFatalError("unexpected error on an event loop", e);
        }
    }
}
