package io.leveret.node.broker.auth.oauth;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which tokens a node accepts.
 *
 * @param servers by their ids, which are audiences
 * @param fallbackServer the one for tokens that name none of them; null if the audience is verified
 * @param otherIssuers values of {@code iss} that count besides a provider's issuer
 */
public record OAuthSettings(
        Map<String, ResourceServer> servers,
        @Nullable ResourceServer fallbackServer,
        Set<String> otherIssuers,
        boolean requiresExpiry) {}
