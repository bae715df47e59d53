package io.leveret.node.server.lifecycle;

import io.leveret.model.server.ConditionLog;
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
 * it logs a warning after {@code interval} instead of timing out.
 */
public record StartupWaiter(CompletableFuture<?> aborted, Duration interval) {
    private static final Logger LOG = LoggerFactory.getLogger(StartupWaiter.class);

    public StartupWaiter(CompletableFuture<?> aborted) {
        this(aborted, Duration.ofSeconds(30));
    }

    public void await(CompletionStage<?> stage, Supplier<String> subject)
            throws InterruptedException, ExecutionException {
        CompletableFuture<?> completion = CompletableFuture.anyOf(aborted, stage.toCompletableFuture());
        ConditionLog delay = new ConditionLog(LOG);
        while (true) {
            try {
                completion.get(interval.toMillis(), TimeUnit.MILLISECONDS);
                delay.resolve("startup continues");
                return;
            } catch (TimeoutException e) {
                delay.report("startup is waiting for {}", subject.get());
            }
        }
    }
}
