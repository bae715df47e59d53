package io.leveret.admin.cluster;

import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads from the cluster (see docs/internals/control-api.md). Every method throws {@link BrokerRefusedException} when a
 * node refuses the request, and {@link BrokerUnavailableException} when no node responds.
 */
public interface BrokerQueries {
    <T> T get(Call<T> call);

    /** Reads the response as another type than the declared one, such as a JSON tree. */
    <T> T get(Call<?> call, Class<T> type);

    /**
     * Fetches an object from the named node without failover, or from any node if the name is empty. {@code onResponse}
     * receives the name of the responding node, even if it refuses the request.
     */
    <T> T getFrom(String node, Call<T> call, Consumer<String> onResponse);

    /** Fetches an object, or returns empty if the node responds with 404. */
    default <T> Optional<T> find(Call<T> call) {
        try {
            return Optional.of(get(call));
        } catch (BrokerRefusedException e) {
            if (e.status() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Checks credentials, and returns empty if they are refused. Only a password login needs a user name.
     *
     * @throws AuthBackendUnavailableException if the backend cannot check the credentials
     */
    Optional<AuthenticatedUser> authenticate(LoginKind kind, Credentials credentials);

    /** Returns the current permissions of an internal user, or empty if the user does not exist. */
    default Optional<AuthenticatedUser> findPermissions(String user) {
        return find(AuthOperations.INTERNAL_USER.at(user));
    }
}
