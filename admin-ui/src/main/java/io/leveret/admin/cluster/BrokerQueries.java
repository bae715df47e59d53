package io.leveret.admin.cluster;

import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads from the cluster. docs/internals/control-api.md describes the paths and the records.
 *
 * <p>Every method throws {@link BrokerRefusedException} when a node refuses the request, and {@link
 * BrokerUnavailableException} when no node answers.
 */
public interface BrokerQueries {
    /** All elements of a list. */
    <T> List<T> list(ControlPath path, Class<T> elementType);

    /** One object. */
    <T> T get(ControlPath path, Class<T> type);

    /**
     * One object from the node of this name. No other node answers in its place.
     *
     * @param node empty for any
     * @param onResponse is told the node's name, also if it refuses the request
     */
    <T> T getFrom(String node, ControlPath path, Class<T> type, Consumer<String> onResponse);

    /** One object, or nothing when a node answers 404. */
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

    /** Sends a query that has a body, such as the preview of a policy. */
    <T> T query(ControlPath path, Object body, Class<T> type);

    /**
     * Checks a login; empty when it is refused. Only a password needs a name.
     *
     * @throws AuthBackendUnavailableException when the backend cannot tell
     */
    Optional<AuthenticatedUser> authenticate(LoginKind kind, Credentials credentials);

    /** What an internal user may do now; empty when there is no such user. */
    default Optional<AuthenticatedUser> findPermissions(String user) {
        return find(ControlPath.of("users", user, "rights"), AuthenticatedUser.class);
    }
}
