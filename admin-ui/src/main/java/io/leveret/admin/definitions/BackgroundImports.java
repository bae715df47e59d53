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
    private static final int INITIAL_WAIT_SECONDS = 2;

    private final Executor executor;
    private @Nullable ImportTask lastImport;

    /** @param outcome the attributes with which the page shows it */
    private record ImportTask(String user, CompletableFuture<Map<String, Object>> outcome) {}

    BackgroundImports() {
        SimpleAsyncTaskExecutor taskExecutor = new SimpleAsyncTaskExecutor("import-");
        taskExecutor.setDaemon(true);
        executor = new DelegatingSecurityContextExecutor(taskExecutor);
    }

    /** Starts an import as the user of this request, and waits a moment for it. @return false while another one runs */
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

    /** Whether this user has yet to see the outcome of an import. */
    synchronized boolean hasImportFor(String user) {
        return lastImport != null && lastImport.user.equals(user);
    }

    /** The outcome of this user's import, once; empty if there is none yet. Throws what the import has thrown. */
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
