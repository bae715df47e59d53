package io.leveret.node.broker.auth.oauth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.auth.BackendUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JwksCacheTest {
    private static final SigningKey KEY = SigningKey.ofJwk(Map.of("kty", "MAC", "value", "clover"));
    private static final Optional<SigningKey> FOUND = Optional.of(KEY);

    private final List<CompletableFuture<Map<String, SigningKey>>> fetches = new ArrayList<>();
    private long now = 1_800_000_000_000L;
    private final JwksCache keys = new JwksCache(
            () -> {
                fetches.add(new CompletableFuture<>());
                return last();
            },
            () -> now);

    private CompletableFuture<Map<String, SigningKey>> last() {
        return fetches.get(fetches.size() - 1);
    }

    private void pass(Duration time) {
        now += time.toMillis();
    }

    private void fail() {
        last().completeExceptionally(new BackendUnavailableException("oauth2", "down"));
    }

    @BeforeEach
    void probe() {
        keys.refresh();
        last().complete(Map.of("old", KEY));
    }

    @Test
    void aNewKeyIsFetchedOnceForAllWhileKnownKeysDoNotWait() {
        CompletionStage<Optional<SigningKey>> first = keys.find("new");
        CompletionStage<Optional<SigningKey>> second = keys.find("new");
        assertThat(keys.find("old")).isCompletedWithValue(FOUND);
        last().complete(Map.of("old", KEY, "new", KEY));

        assertThat(first).isCompletedWithValue(FOUND);
        assertThat(second).isCompletedWithValue(FOUND);
        assertThat(fetches).hasSize(2);
    }

    @Test
    void unknownIdsFetchAtALimitedRate() {
        for (int second = 0; second < 20; second++) {
            CompletionStage<Optional<SigningKey>> found = keys.find("id" + second);
            last().complete(Map.of("old", KEY));
            assertThat(found).isCompletedWithValue(Optional.empty());
            pass(Duration.ofSeconds(1));
        }

        assertThat(fetches).hasSize(1 + 4);
    }

    @Test
    void aWithdrawnKeyStopsWorkingEvenWithoutProbes() {
        pass(JwksCache.REFRESH_AFTER);
        CompletionStage<Optional<SigningKey>> found = keys.find("old");
        last().complete(Map.of());

        assertThat(found).isCompletedWithValue(Optional.empty());
    }

    @Test
    void theLastKeysServeThroughAnOutageForALimitedTime() {
        pass(JwksCache.REFRESH_AFTER);
        CompletionStage<Optional<SigningKey>> waiting = keys.find("old");
        fail();
        assertThat(waiting).isCompletedWithValue(FOUND);
        assertThat(keys.find("new")).as("an outage is no refusal").isCompletedExceptionally();
        assertThat(keys.refresh()).isCompletedExceptionally();
        assertThat(fetches).hasSize(2);

        pass(Duration.ofHours(23));
        assertThat(keys.find("old")).as("while a fetch hangs").isCompletedWithValue(FOUND);
        pass(Duration.ofHours(1));
        waiting = keys.find("old");
        fail();
        assertThat(waiting).isCompletedExceptionally();

        waiting = keys.find("old");
        last().complete(Map.of("old", KEY));
        assertThat(waiting).isCompletedWithValue(FOUND);
    }

    @Test
    void aClockThatIsSetBackStopsNoFetch() {
        pass(Duration.ofHours(-1));
        keys.find("old");

        assertThat(fetches).hasSize(2);
    }
}
