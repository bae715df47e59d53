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

/** An event loop as a serial executor. A task that throws has broken an invariant, so the node stops. */
final class LoopExecutor implements SerialExecutor {
    private final EventLoop loop;
    private final FaultHandler faults;
    /** Accessed on the loop only. Bound: the number of components that request a call at the end of the batch. */
    private final ArrayDeque<Runnable> endOfBatch = new ArrayDeque<>();

    /** The tasks for each other executor from this batch. Accessed on the loop only. Bound: the work of one batch. */
    private final Map<SerialExecutor, ArrayList<Runnable>> handedOver = new IdentityHashMap<>();

    private final Runnable endBatch = this::endBatch;
    private boolean isEndAnnounced;

    LoopExecutor(EventLoop loop, FaultHandler faults) {
        this.loop = loop;
        this.faults = faults;
    }

    EventLoop eventLoop() {
        return loop;
    }

    @Override
    public boolean isInside() {
        return loop.inEventLoop();
    }

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(() -> guarded(task));
        } catch (RejectedExecutionException e) {
            rethrowUnlessStopping(e);
        }
    }

    /**
     * The loops of a group stop one after the other. A running loop may still send tasks to a stopped one, and these
     * are dropped, like those that the last tasks of a stopping loop submit.
     */
    private void rethrowUnlessStopping(RejectedExecutionException rejected) {
        if (!loop.isShuttingDown()) {
            throw rejected;
        }
    }

    @Override
    public void atEndOfBatch(Runnable task) {
        assertInside();
        endOfBatch.add(task);
        if (!isEndAnnounced) {
            isEndAnnounced = true;
            try {
                ((SingleThreadEventLoop) loop).executeAfterEventLoopIteration(endBatch);
            } catch (RejectedExecutionException e) {
                rethrowUnlessStopping(e);
            }
        }
    }

    @Override
    public void handOver(SerialExecutor to, Runnable task) {
        assertInside();
        SerialExecutor loop = to.loop();
        ArrayList<Runnable> tasks = handedOver.computeIfAbsent(loop, key -> new ArrayList<>());
        if (tasks.isEmpty()) {
            atEndOfBatch(() -> send(loop));
        }
        tasks.add(to.contained(task));
    }

    private void send(SerialExecutor to) {
        ArrayList<Runnable> tasks = handedOver.put(to, new ArrayList<>());
        if (tasks != null) {
            to.execute(() -> tasks.forEach(LoopExecutor.this::guarded));
        }
    }

    private void endBatch() {
        // Tasks that were added in the meantime belong to this batch, because the earlier ones caused them.
        for (Runnable task = endOfBatch.poll(); task != null; task = endOfBatch.poll()) {
            guarded(task);
        }
        isEndAnnounced = false;
    }

    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
        try {
            ScheduledFuture<?> future = loop.schedule(() -> guarded(task), delayNanos, TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        } catch (RejectedExecutionException e) {
            rethrowUnlessStopping(e);
            return () -> {};
        }
    }

    @SuppressWarnings("IllegalCatch") // the last place to report an unexpected exception
    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            faults.fatal("unexpected error on an event loop", e);
        }
    }
}
