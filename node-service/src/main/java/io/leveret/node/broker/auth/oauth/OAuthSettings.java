package io.leveret.node.broker.auth.oauth;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings that determine which tokens a node accepts.
 *
 * @param servers the resource servers, keyed by id, which is also their audience
 * @param fallbackServer the resource server for tokens that match no audience; null if the audience is verified
 */
public record OAuthSettings(
        Map<String, ResourceServer> servers, @Nullable ResourceServer fallbackServer, boolean requiresExpiry) {}
