package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the connection that owns a channel or an exclusive queue.
 *
 * @param name the connection's name
 * @param peerHost the client's address
 * @param peerPort the client's port
 * @param clientName the name that the client gave its connection, sanitized; absent if it gave none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConnectionReference(
        String name,
        @JsonProperty("peer_host") String peerHost,
        @JsonProperty("peer_port") int peerPort,
        @JsonProperty("user_provided_name") @Nullable String clientName) {

    /** Creates a reference without the field that release 1.1.0 lacks. */
    public ConnectionReference(String name, String peerHost, int peerPort) {
        this(name, peerHost, peerPort, null);
    }
}
