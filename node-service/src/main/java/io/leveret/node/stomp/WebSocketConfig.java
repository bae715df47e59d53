package io.leveret.node.stomp;

import java.util.Set;

/**
 * The settings of the WebSockets of Web STOMP.
 *
 * @param origins of the pages that may connect, in lower case; empty: all
 * @param usesHttpAuth the user is the one of the request's Basic authentication, or else the default user
 */
public record WebSocketConfig(
        String path, Framing framing, int maxBodyBytes, Set<String> origins, boolean usesHttpAuth) {

    static final String LIMIT_NAME = "web_stomp.ws_opts.max_frame_size";
}
