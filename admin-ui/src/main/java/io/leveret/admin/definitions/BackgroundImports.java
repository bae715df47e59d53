package io.leveret.admin.definitions;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.security.concurrent.DelegatingSecurityContextExecutor;
import org.springframework.stereotype.Component;

/**
 * Waits for the import of the page in a thread of its own, so that no proxy gives up on the browser's request. The node
 * finishes an import also if this admin ends. Any thread. Bound: one import at a time, and the outcome of the last one.
 */
@Component
class BackgroundImports {
    /** Most files are imported within this time, and their users see no progress. */
    private static final int PATIENCE_SECONDS = 2;

    private final Executor threads;
    private @Nullable ImportTask last;

    /** @param outcome the attributes with which the page shows it */
    private record ImportTask(String user, CompletableFuture<Map<String, Object>> outcome) {}

    BackgroundImports() {
        SimpleAsyncTaskExecutor named = new SimpleAsyncTaskExecutor("import-");
        named.setDaemon(true);
        threads = new DelegatingSecurityContextExecutor(named);
    }

    /** Starts an import as the user of this request, and waits a moment for it. @return false while another one runs */
    boolean start(String user, Supplier<Map<String, Object>> task) {
        CompletableFuture<Map<String, Object>> outcome;
        synchronized (this) {
            if (last != null && !last.outcome.isDone()) {
                return false;
            }
            outcome = CompletableFuture.supplyAsync(task, threads);
            last = new ImportTask(user, outcome);
        }
        outcome.handle((shown, fault) -> true)
                .completeOnTimeout(true, PATIENCE_SECONDS, TimeUnit.SECONDS)
                .join();
        return true;
    }

    /** Whether this user has yet to see the outcome of an import. */
    synchronized boolean isAwaitedBy(String user) {
        return last != null && last.user.equals(user);
    }

    /** The outcome of this user's import, once; empty if there is none yet. Throws what the import has thrown. */
    synchronized Map<String, Object> takeOutcome(String user) {
        ImportTask own = last;
        if (own == null || !own.user.equals(user) || !own.outcome.isDone()) {
            return Map.of();
        }
        last = null;
        try {
            return own.outcome.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }
}
