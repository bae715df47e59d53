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
 * Runs definitions imports from the UI in the background, so that no proxy times out the request. The node finishes an
 * import even if this process exits. Thread-safe. Runs one import at a time, and retains only the last outcome.
 */
@Component
class BackgroundImports {
    /** How long the request waits for an import before a progress page is shown. Most imports finish sooner. */
    private static final int INITIAL_WAIT_SECONDS = 2;

    private final Executor executor;
    private @Nullable ImportTask lastImport;

    /** An import started by a user. {@code outcome} yields the model attributes that display the result. */
    private record ImportTask(String user, CompletableFuture<Map<String, Object>> outcome) {}

    BackgroundImports() {
        SimpleAsyncTaskExecutor taskExecutor = new SimpleAsyncTaskExecutor("import-");
        taskExecutor.setDaemon(true);
        executor = new DelegatingSecurityContextExecutor(taskExecutor);
    }

    /** Starts an import as the current user, and waits briefly for it. Returns false if one is already running. */
    boolean start(String user, Supplier<Map<String, Object>> task) {
        CompletableFuture<Map<String, Object>> outcome;
        synchronized (this) {
            if (lastImport != null && !lastImport.outcome.isDone()) {
                return false;
            }
            outcome = CompletableFuture.supplyAsync(task, executor);
            lastImport = new ImportTask(user, outcome);
        }
        outcome.handle((result, error) -> true)
                .completeOnTimeout(true, INITIAL_WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
        return true;
    }

    /** Whether this user has started an import and not yet seen its outcome. */
    synchronized boolean hasImportFor(String user) {
        return lastImport != null && lastImport.user.equals(user);
    }

    /** Removes and returns the outcome of this user's import, or an empty map if none is ready. Rethrows a failure. */
    synchronized Map<String, Object> takeOutcome(String user) {
        ImportTask task = lastImport;
        if (task == null || !task.user.equals(user) || !task.outcome.isDone()) {
            return Map.of();
        }
        lastImport = null;
        try {
            return task.outcome.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
