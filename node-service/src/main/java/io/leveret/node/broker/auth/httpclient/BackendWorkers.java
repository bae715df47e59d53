package io.leveret.node.broker.auth.httpclient;

import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.runtime.WorkerPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Runs a backend's slow work away from the event loops. Any thread. Bound: {@value #WAITING_MAX} waiting tasks. */
public final class BackendWorkers implements AutoCloseable {
    /** Enough for the clients of a failed node, which all reconnect at once. */
    static final int WAITING_MAX = 4_096;

    private final String backend;
    private final WorkerPool pool;

    /** @param name of the threads */
    public BackendWorkers(String backend, String name, int threads) {
        this.backend = backend;
        this.pool = new WorkerPool(name, threads, WAITING_MAX);
    }

    public <T> CompletableFuture<T> supply(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, pool);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(
                    new BackendUnavailableException(backend, WAITING_MAX + " requests are waiting already"));
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
