package io.leveret.node.server.lifecycle;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for a startup step. There is no timeout, because other nodes may be down for a long time, so it logs
 * periodically instead.
 *
 * @param aborted aborts the wait when it completes exceptionally
 * @param interval the time between log lines
 */
public record StartupWaiter(CompletableFuture<?> aborted, Duration interval) {
    private static final Logger LOG = LoggerFactory.getLogger(StartupWaiter.class);

    public StartupWaiter(CompletableFuture<?> aborted) {
        this(aborted, Duration.ofSeconds(30));
    }

    public void await(CompletionStage<?> stage, Supplier<String> subject)
            throws InterruptedException, ExecutionException {
        CompletableFuture<?> completion = CompletableFuture.anyOf(aborted, stage.toCompletableFuture());
        for (long rounds = 1; ; rounds++) {
            try {
                completion.get(interval.toMillis(), TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException e) {
                LOG.warn(
                        "startup has waited {} s for {}",
                        interval.multipliedBy(rounds).toSeconds(),
                        subject.get());
            }
        }
    }
}
