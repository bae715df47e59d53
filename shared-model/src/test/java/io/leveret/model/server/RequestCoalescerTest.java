package io.leveret.model.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RequestCoalescerTest {
    private final List<CompletableFuture<String>> requests = new ArrayList<>();
    // The deadlines of a test lie on both sides of the clock's overflow.
    private long now = Long.MAX_VALUE - 20;
    private RequestCoalescer<Integer, String> coalescer = create(2);

    private RequestCoalescer<Integer, String> create(int maxKeys) {
        return new RequestCoalescer<>(
                (response, elapsed) -> response == null
                        ? Duration.ofNanos(5)
                        : Duration.ofNanos(30).minus(elapsed),
                maxKeys,
                () -> now);
    }

    private CompletionStage<String> get(int key) {
        return coalescer.get(key, () -> {
            CompletableFuture<String> request = new CompletableFuture<>();
            requests.add(request);
            return request;
        });
    }

    @Test
    void coalescesRequestsWhoseResultIsNotCached() {
        CompletionStage<String> first = get(0);
        CompletionStage<String> second = get(0);
        now += 30;
        requests.get(0).complete("a");

        assertThat(first).isCompletedWithValue("a");
        assertThat(second).isCompletedWithValue("a");
        assertThat(get(0)).isNotDone();
    }

    @Test
    void expiresEachResultAfterItsOwnTtl() {
        get(0);
        get(1);
        now += 10;
        requests.get(0).complete("a");
        requests.get(1).completeExceptionally(new IllegalStateException());

        now += 4;
        assertThat(get(1)).isCompletedExceptionally();
        now++;
        assertThat(get(1)).isNotDone();
        now += 14;
        assertThat(get(0)).isCompletedWithValue("a");
        now++;
        assertThat(get(0)).isNotDone();
    }

    @Test
    void bypassesNewKeysAtTheKeyLimit() {
        get(0);
        get(1);
        CompletionStage<String> bypassed = get(2);
        requests.forEach(request -> request.complete("a"));

        assertThat(bypassed).isCompletedWithValue("a");
        assertThat(get(2)).isNotDone();
        assertThat(get(0)).isCompletedWithValue("a");
    }

    @Test
    void evictsTheOldestResultFromAFullCache() {
        coalescer = create(Integer.MAX_VALUE);
        get(0);
        now++;
        for (int key = 1; key <= 20_000; key++) {
            get(key);
        }
        requests.forEach(request -> request.complete("a"));

        assertThat(get(0)).isNotDone();
        assertThat(get(1)).isCompletedWithValue("a");
    }
}
