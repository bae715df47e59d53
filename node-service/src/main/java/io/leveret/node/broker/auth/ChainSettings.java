package io.leveret.node.broker.auth;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Who checks logins, and in which order.
 *
 * @param backends the external ones, by name
 * @param cached the names of those whose answers are kept for {@code cacheTime}
 * @param expiryGrace how long a connection stays open after its token has expired
 * @param loopbackUsers names of users who may only come from this machine
 */
public record ChainSettings(
        List<ChainLink> chain,
        Map<String, BackendSettings> backends,
        Set<String> cached,
        Duration cacheTime,
        boolean cachesRefusals,
        Duration expiryGrace,
        Set<String> loopbackUsers) {

    public static ChainSettings internal(Set<String> loopbackUsers) {
        return new ChainSettings(
                List.of(ChainLink.INTERNAL), Map.of(), Set.of(), Duration.ZERO, false, Duration.ZERO, loopbackUsers);
    }
}
