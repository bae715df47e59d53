package io.leveret.node.clients.websocket;

import java.util.Set;

/**
 * The WebSocket settings of one protocol. The allowed {@code origins} are in lower case; an empty set allows all. With
 * {@code usesHttpAuth}, the user comes from the request's Basic authentication, or else is the default user.
 */
public record WebSocketConfig(
        String path, Framing framing, int maxBodyBytes, Set<String> origins, boolean usesHttpAuth) {

    /** Whether a request is for the configured path. As in RabbitMQ, a trailing slash on either is ignored. */
    boolean matchesPath(String requested) {
        return requested.equals(path) || requested.equals(path + "/") || path.equals(requested + "/");
    }
}
