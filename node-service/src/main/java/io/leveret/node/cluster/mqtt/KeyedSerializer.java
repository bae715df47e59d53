package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Runs asynchronous operations one at a time per key, and concurrently for different keys. Refuses further ones at {@link #MAX_PENDING_BYTES}. Owned by one executor, on which the operations must complete.
 */
final class KeyedSerializer {
    private static final int MAX_PENDING_BYTES = 8 << 20;
    private static final int OVERHEAD_BYTES = 1 << 10;

    private record Pending<T>(Supplier<CompletionStage<T>> operation, long bytes, CompletableFuture<T> result) {}

    private final SerialExecutor executor;
    private final Map<String, Map<Object, Pending<?>>> pendingByKey = new HashMap<>();
    private long pendingBytes;

    KeyedSerializer(SerialExecutor executor) {
        this.executor = executor;
    }

    /** @param id a retry of a pending operation has an equal id, and shares its result */
    @SuppressWarnings("unchecked") // operations with equal ids have the same type
    <T> CompletionStage<T> submit(String key, Object id, long bytes, Supplier<CompletionStage<T>> operation) {
        Pending<?> existing = pendingByKey.getOrDefault(key, Map.of()).get(id);
        if (existing != null) {
            return (CompletionStage<T>) existing.result;
        } else if (pendingBytes >= MAX_PENDING_BYTES) {
            return CompletableFuture.failedFuture(new QueueUnavailableException("too many requests are pending"));
        }
        Pending<T> pending = new Pending<>(operation, bytes + OVERHEAD_BYTES, new CompletableFuture<>());
        pendingBytes += pending.bytes;
        Map<Object, Pending<?>> line = pendingByKey.computeIfAbsent(key, ignored -> new LinkedHashMap<>(2));
        line.put(id, pending);
        if (line.size() == 1) {
            runFirst(key, line);
        }
        return pending.result;
    }

    /** Fails an operation that waits behind the caller's own. */
    void cancel(String key, Object id) {
        Pending<?> pending = Objects.requireNonNull(pendingByKey.get(key)).remove(id);
        if (pending != null) {
            pendingBytes -= pending.bytes;
            pending.result.completeExceptionally(new QueueUnavailableException("the request is obsolete"));
        }
    }

    private void runFirst(String key, Map<Object, Pending<?>> line) {
        Map.Entry<Object, Pending<?>> first = line.entrySet().iterator().next();
        run(key, line, first.getKey(), first.getValue());
    }

    private <T> void run(String key, Map<Object, Pending<?>> line, Object id, Pending<T> pending) {
        CompletableFuture.completedFuture(pending.operation)
                .thenCompose(Supplier::get)
                .whenComplete((value, failure) -> {
                    line.remove(id);
                    pendingBytes -= pending.bytes;
                    if (line.isEmpty()) {
                        pendingByKey.remove(key);
                    } else {
                        executor.execute(() -> runFirst(key, line));
                    }
                    if (failure == null) {
                        pending.result.complete(value);
                    } else {
                        pending.result.completeExceptionally(failure);
                    }
                });
    }
}
