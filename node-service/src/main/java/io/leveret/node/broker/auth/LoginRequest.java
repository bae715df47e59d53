package io.leveret.node.broker.auth;

import io.leveret.model.VhostName;
import org.jspecify.annotations.Nullable;

/**
 * A login at one backend.
 *
 * @param password null if the client was authenticated by its certificate
 * @param vhost the vhost that the client has named with its credentials, or null. Tags may depend on it.
 * @param isAuthentication false if another backend has authenticated the user
 * @param clientId the MQTT client id; empty for other protocols
 */
public record LoginRequest(
        String user, byte @Nullable [] password, @Nullable VhostName vhost, boolean isAuthentication, String clientId) {
    public LoginRequest(String user, byte @Nullable [] password, @Nullable VhostName vhost, boolean isAuthentication) {
        this(user, password, vhost, isAuthentication, "");
    }

    @Override
    public String toString() {
        return "LoginRequest[" + user + "]";
    }
}
