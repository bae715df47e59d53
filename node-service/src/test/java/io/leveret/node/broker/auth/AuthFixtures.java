package io.leveret.node.broker.auth;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Authentication defaults for tests. */
public final class AuthFixtures {
    public static final Duration RECHECK_INTERVAL = Duration.ofSeconds(ChainSettings.DEFAULT_RECHECK_SECONDS);
    public static final RemoteUsageProvider NO_OTHER_NODES =
            (user, vhost) -> CompletableFuture.completedFuture(Usage.NONE);

    private AuthFixtures() {}

    public static ChainSettings internalChain(Set<String> loopbackUsers) {
        return new ChainSettings(
                List.of(ChainLink.INTERNAL),
                Map.of(),
                Set.of(),
                Duration.ZERO,
                false,
                Duration.ZERO,
                loopbackUsers,
                RECHECK_INTERVAL);
    }
}
