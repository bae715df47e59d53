package io.leveret.admin.cluster;

import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads from the cluster (see docs/internals/control-api.md). Every method throws {@link BrokerRefusedException} when a
 * node refuses the request, and {@link BrokerUnavailableException} when no node responds.
 */
public interface BrokerQueries {
    <T> List<T> list(ControlPath path, Class<T> elementType);

    <T> T get(ControlPath path, Class<T> type);

    /**
     * Fetches an object from the named node without failover, or from any node if the name is empty. {@code onResponse}
     * receives the name of the responding node, even if it refuses the request.
     */
    <T> T getFrom(String node, ControlPath path, Class<T> type, Consumer<String> onResponse);

    /** Fetches an object, or returns empty if the node responds with 404. */
    default <T> Optional<T> find(ControlPath path, Class<T> type) {
        try {
            return Optional.of(get(path, type));
        } catch (BrokerRefusedException e) {
            if (e.status() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Sends a read-only request that needs a body, such as a policy preview. */
    <T> T query(ControlPath path, Object body, Class<T> type);

    /**
     * Checks credentials, and returns empty if they are refused. Only a password login needs a user name.
     *
     * @throws AuthBackendUnavailableException if the backend cannot check the credentials
     */
    Optional<AuthenticatedUser> authenticate(LoginKind kind, Credentials credentials);

    /** Returns the current permissions of an internal user, or empty if the user does not exist. */
    default Optional<AuthenticatedUser> findPermissions(String user) {
        return find(ControlPath.of("users", user, "rights"), AuthenticatedUser.class);
    }
}
