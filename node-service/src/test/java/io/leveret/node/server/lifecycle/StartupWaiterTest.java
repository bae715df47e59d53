package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.LoggedLines;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StartupWaiterTest {
    private final CompletableFuture<Boolean> aborted = new CompletableFuture<>();
    private final StartupWaiter wait = new StartupWaiter(aborted, Duration.ofMillis(1));

    @Test
    void aLongWaitSaysWhatItWaitsForAndGoesOn() throws Exception {
        CompletableFuture<Boolean> stage = new CompletableFuture<>();
        try (LoggedLines log = new LoggedLines()) {
            wait.await(stage, () -> {
                if (log.has("is waiting for a majority")) {
                    stage.complete(true);
                }
                return "a majority";
            });
        }
        assertThat(stage).isCompleted();
    }

    @Test
    void anAbortEndsIt() {
        aborted.completeExceptionally(new IOException("stopped"));
        assertThatThrownBy(() -> wait.await(new CompletableFuture<>(), () -> "nothing"))
                .hasRootCauseMessage("stopped");
    }
}
