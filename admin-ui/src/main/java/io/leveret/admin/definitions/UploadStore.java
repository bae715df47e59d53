package io.leveret.admin.definitions;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.security.concurrent.DelegatingSecurityContextExecutor;
import org.springframework.stereotype.Component;

/**
 * Keeps the uploads of the Definitions page, and runs their steps in the background, so that no proxy times out the
 * request. Reading a result does not remove it. The node finishes an import even if this process exits.
 *
 * <p>Thread-safe. Runs one step at a time, and evicts the least recently changed uploads above {@link #MAX_UPLOADS} or
 * {@link #MAX_TOTAL_BYTES}.
 */
@Component
class UploadStore {
    static final int MAX_UPLOADS = 16;

    /** The total size of the files and their results. The latest upload is kept even if it is larger. */
    static final int MAX_TOTAL_BYTES = 48 << 20;

    static final Duration RETENTION = Duration.ofMinutes(30);

    /** How long the request waits for a step before a progress page is shown. Most steps finish sooner. */
    private static final int INITIAL_WAIT_SECONDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(UploadStore.class);

    private final Executor executor;
    private final Clock clock;

    /** The uploads by id, in the order of their last change. */
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    private record Entry(Upload upload, Instant changedAt, long bytes) {}

    UploadStore(Clock clock) {
        SimpleAsyncTaskExecutor taskExecutor = new SimpleAsyncTaskExecutor("import-");
        taskExecutor.setDaemon(true);
        this.executor = new DelegatingSecurityContextExecutor(taskExecutor);
        this.clock = clock;
    }

    /**
     * Runs an upload's step as the current user, and waits briefly for it.
     *
     * @param previous the state of the upload that the caller has checked; null for a new upload
     * @return false if a step is running, or has replaced {@code previous}
     */
    boolean start(@Nullable Upload previous, Upload upload, Supplier<UploadResult> step) {
        CompletableFuture<Void> completion;
        synchronized (this) {
            Entry current = entries.get(upload.id());
            if (entries.values().stream().anyMatch(entry -> entry.upload.isRunning())
                    || (previous != null && (current == null || !current.upload.equals(previous)))) {
                return false;
            }
            completion = CompletableFuture.supplyAsync(step, executor)
                    .exceptionally(UploadStore::onUnexpectedError)
                    .thenAcceptAsync(result -> put(upload.withResult(result)), executor);
            put(upload);
        }
        completion
                .copy()
                .completeOnTimeout(null, INITIAL_WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
        return true;
    }

    private static UploadResult onUnexpectedError(Throwable error) {
        LOG.error("Cannot process an uploaded definitions file", error);
        return UploadResult.failed("The admin has failed unexpectedly. Its log has the cause.");
    }

    /** Returns the most recently changed of the user's uploads that match. */
    synchronized Optional<Upload> findLatest(String user, Predicate<Upload> filter) {
        Instant oldest = clock.instant().minus(RETENTION);
        entries.values().removeIf(entry -> !entry.upload.isRunning() && entry.changedAt.isBefore(oldest));
        return entries.values().stream()
                .map(Entry::upload)
                .filter(upload -> upload.user().equals(user) && filter.test(upload))
                .reduce((earlier, later) -> later);
    }

    /** Removes an upload, unless a step is running on it. */
    synchronized void remove(String id) {
        entries.computeIfPresent(id, (key, entry) -> entry.upload.isRunning() ? entry : null);
    }

    private synchronized void put(Upload upload) {
        entries.remove(upload.id());
        UploadResult result = upload.result();
        long bytes = upload.source().content().length + (result == null ? 0 : result.estimateBytes());
        entries.put(upload.id(), new Entry(upload, clock.instant(), bytes));
        Iterator<Entry> oldestFirst = entries.values().iterator();
        while (entries.size() > 1 && (entries.size() > MAX_UPLOADS || totalBytes() > MAX_TOTAL_BYTES)) {
            oldestFirst.next();
            oldestFirst.remove();
        }
    }

    private long totalBytes() {
        return entries.values().stream().mapToLong(Entry::bytes).sum();
    }
}
