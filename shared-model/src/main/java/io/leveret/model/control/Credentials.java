package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * A user name and password to authenticate.
 *
 * @param peerHost the client's address, because some users may log in only through the loopback interface
 */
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
