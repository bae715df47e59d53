package io.leveret.node.broker.auth;

import io.leveret.model.VhostName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What one account may do, by its backend. Any thread, and no method blocks. */
public interface Authorizer {
    /** The answer if it needs no server, or else null. Event loops call this for every message, so it must be cheap. */
    @Nullable
    Boolean checkLocally(AccessCheck accessCheck);

    /** Asks the server, after {@link #checkLocally} has returned null. See {@link AuthBackend} for failures and notes. */
    default CompletionStage<Boolean> checkRemotely(AccessCheck accessCheck, Consumer<String> notes) {
        return CompletableFuture.completedFuture(Boolean.TRUE.equals(checkLocally(accessCheck)));
    }

    /**
     * The rights in this vhost that hold without asking a server, with all variables replaced. It never allows more than
     * {@link #checkLocally}, apart from the access to the vhost itself.
     */
    default List<Scope> scopesIn(VhostName vhost) {
        return List.of();
    }

    /** What the user would need, to end the message of a refusal, such as "the token has no scope …"; or null. */
    default @Nullable String refusalHint(AccessCheck deniedCheck) {
        return null;
    }
}
