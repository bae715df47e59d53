package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WorkerPoolTest {
    @Test
    void rejectsATaskBeyondTheLimitAndStillRunsTheQueuedOne() throws Exception {
        CompletableFuture<Void> release = new CompletableFuture<>();
        try (WorkerPool pool = new WorkerPool("filters", 1, 1)) {
            pool.execute(release::join);
            CompletableFuture<Void> queued = CompletableFuture.runAsync(() -> {}, pool);

            assertThatThrownBy(() -> pool.execute(() -> {}))
                    .isInstanceOf(RejectedExecutionException.class)
                    .hasMessage("the thread pool 'filters' is at its limit of 1 queued tasks");

            release.complete(null);
            queued.get(30, TimeUnit.SECONDS);
        } finally {
            release.complete(null);
        }
    }

    @Test
    void reportsTheShutdownInsteadOfAnOverloadAfterClose() {
        WorkerPool pool = new WorkerPool("filters", 1, 1);
        pool.close();

        assertThatThrownBy(() -> pool.execute(() -> {}))
                .isInstanceOf(RejectedExecutionException.class)
                .hasMessage("the node is stopping");
    }
}
