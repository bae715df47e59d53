package io.leveret.node.stomp;

import java.util.Set;

/**
 * The WebSocket settings of Web STOMP.
 *
 * @param origins the origins that may connect, in lower case; empty allows all
 * @param usesHttpAuth whether the user comes from the request's Basic authentication, falling back to the default user
 */
public record WebSocketConfig(
        String path, Framing framing, int maxBodyBytes, Set<String> origins, boolean usesHttpAuth) {

    static final String LIMIT_NAME = "web_stomp.ws_opts.max_frame_size";
}
