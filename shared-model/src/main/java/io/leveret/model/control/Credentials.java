package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Login credentials. {@code peerHost} is the client's address, since some users may log in only from loopback. */
public record Credentials(
        String username,
        String password,
        @JsonProperty("peer_host") String peerHost) {
    /** Maximum size of a password or token in bytes, for all protocols. */
    public static final int SECRET_BYTES_MAX = 32 << 10;

    @Override
    public String toString() {
        return "Credentials[" + username + "]";
    }
}
