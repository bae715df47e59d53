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
 * Waits for a startup step, unless {@code aborted} completes exceptionally. Other nodes may be down for a long time, so
 * it logs a warning once per {@code interval} instead of timing out.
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
