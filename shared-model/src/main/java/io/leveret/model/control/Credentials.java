package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Login credentials.
 *
 * @param peerHost the client's address, since some users may log in only from loopback
 * @param vhost the vhost that the request is about, which external backends get with the login; null if there is none
 */
public record Credentials(
        String username,
        String password,
        @JsonProperty("peer_host") String peerHost,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String vhost) {
    /** Maximum size of a password or token in bytes, for all protocols. */
    public static final int SECRET_BYTES_MAX = 32 << 10;

    public Credentials(String username, String password, String peerHost) {
        this(username, password, peerHost, null);
    }

    public Credentials inVhost(@Nullable String name) {
        return new Credentials(username, password, peerHost, name);
    }

    @Override
    public String toString() {
        return "Credentials[" + username + "]";
    }
}
