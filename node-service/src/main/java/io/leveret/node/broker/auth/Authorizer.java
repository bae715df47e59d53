package io.leveret.node.broker.auth;

import io.leveret.model.VhostName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides what one account may do, according to its backend. Thread-safe and non-blocking. */
public interface Authorizer {
    /** Decides without I/O, or returns null if the server must be queried. Must be cheap: it runs for each message. */
    @Nullable
    Boolean checkLocally(AccessCheck check);

    /** Queries the server if {@link #checkLocally} returned null. See {@link AuthBackend} for failures and notes. */
    default CompletionStage<Boolean> checkRemotely(AccessCheck check, Consumer<String> notes) {
        return CompletableFuture.completedFuture(Boolean.TRUE.equals(checkLocally(check)));
    }

    /**
     * Like {@link #checkRemotely}, but distinguishes a denial from a login that can no longer be verified.
     *
     * @param isAwaited false for a background check of an earlier grant, which must not retry a refused password
     */
    default CompletionStage<AccessResult> verifyAccess(AccessCheck check, boolean isAwaited, Consumer<String> notes) {
        return checkRemotely(check, notes).thenApply(AccessResult::of);
    }

    /**
     * Returns the account's permissions in the vhost that are known without querying a server, with all variables
     * expanded. They never allow more than {@link #checkLocally} does, except for access to the vhost itself.
     */
    default List<Scope> scopesIn(VhostName vhost) {
        return List.of();
    }

    /** Returns a hint to append to an "access refused" message, such as "the token has no scope …", or null. */
    default @Nullable String refusalHint(AccessCheck denied) {
        return null;
    }
}
