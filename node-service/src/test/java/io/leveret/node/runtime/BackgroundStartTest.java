package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackgroundStartTest {
    private final CompletableFuture<String> fault = new CompletableFuture<>();

    @Test
    void aPartThatIsStillStartingIsClosedAfterwards() throws Exception {
        CompletableFuture<Closeable> part = new CompletableFuture<>();
        AtomicBoolean isClosed = new AtomicBoolean();
        BackgroundStart<Closeable> start =
                new BackgroundStart<>("part", part::join, started -> {}, (what, cause) -> fault.complete(what));
        part.completeAsync(() -> () -> isClosed.set(true));
        start.close();
        assertThat(isClosed).isTrue();
        assertThat(fault).isNotDone();
    }

    @Test
    void aPartThatCannotStartStopsTheNode() throws Exception {
        CompletableFuture<Closeable> part = CompletableFuture.failedFuture(new IOException("the port is taken"));
        new BackgroundStart<>("part", part::join, started -> {}, (what, cause) -> fault.complete(what)).close();
        assertThat(fault.get()).isEqualTo("part cannot start");
    }
}
