package io.leveret.node.runtime;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a part on a thread of its own, because the node need not wait for it. A part that cannot start stops the node.
 *
 * @param <T> the part
 */
public final class BackgroundStart<T extends Closeable> implements Closeable {
    private static final long CLOSE_SECONDS_MAX = 10;

    private final CompletableFuture<@Nullable T> part = new CompletableFuture<>();

    /**
     * Begins the start.
     *
     * @param name names the thread, and the part in an error
     * @param started gets the part on that thread
     */
    public BackgroundStart(String name, Supplier<T> start, Consumer<T> started, FaultHandler faults) {
        CompletableFuture.supplyAsync(
                        start,
                        task -> NamedThreads.named("leveret-start-" + name, task)
                                .start())
                .whenComplete((running, failure) -> {
                    part.complete(running);
                    if (failure == null) {
                        started.accept(running);
                    } else {
                        faults.fatal(name + " cannot start", failure);
                    }
                });
    }

    /** Closes the part when its start has ended. Waits some seconds for that at most, because a start may wait for other nodes. */
    @Override
    public void close() {
        part.thenAccept(BackgroundStart::closePart)
                .thenApply(closed -> true)
                .completeOnTimeout(false, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    private static void closePart(@Nullable Closeable running) {
        try {
            if (running != null) {
                running.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
