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
 * @param recheckInterval how long a connection may use a backend's grant without checking it again
 */
public record ChainSettings(
        List<ChainLink> chain,
        Map<String, BackendSettings> backends,
        Set<String> cached,
        Duration cacheTime,
        boolean cachesRefusals,
        @Nullable Duration expiryGrace,
        Set<String> loopbackUsers,
        Duration recheckInterval) {

    public static final int DEFAULT_RECHECK_SECONDS = 300;
}
