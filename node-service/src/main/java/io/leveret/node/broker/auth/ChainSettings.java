package io.leveret.node.broker.auth;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The authentication backends, and the order in which they are tried.
 *
 * @param backends the external backends, by name
 * @param cached the names of the backends whose responses are cached for {@code cacheTime}
 * @param expiryGrace how long a connection stays open after its token has expired; null for no limit
 * @param loopbackUsers the users who may only connect from the local machine
 */
public record ChainSettings(
        List<ChainLink> chain,
        Map<String, BackendSettings> backends,
        Set<String> cached,
        Duration cacheTime,
        boolean cachesRefusals,
        @Nullable Duration expiryGrace,
        Set<String> loopbackUsers) {

    public static ChainSettings internal(Set<String> loopbackUsers) {
        return new ChainSettings(
                List.of(ChainLink.INTERNAL), Map.of(), Set.of(), Duration.ZERO, false, Duration.ZERO, loopbackUsers);
    }
}
