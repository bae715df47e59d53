package io.leveret.node.broker.auth.httpclient;

import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.runtime.WorkerPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** A thread pool that keeps an authentication backend's slow tasks off the event loops. Thread-safe. */
public final class BackendWorkers implements AutoCloseable {
    /** Queue capacity, enough for the clients of a failed node, which all reconnect at the same time. */
    static final int MAX_QUEUED_TASKS = 4_096;

    private final String backend;
    private final WorkerPool pool;

    public BackendWorkers(String backend, String threadName, int threadCount) {
        this.backend = backend;
        this.pool = new WorkerPool(threadName, threadCount, MAX_QUEUED_TASKS);
    }

    public <T> CompletableFuture<T> supply(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, pool);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new BackendUnavailableException(backend, MAX_QUEUED_TASKS + " requests are waiting already"));
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
