package io.leveret.node.broker.auth;

import java.util.concurrent.CompletionStage;

/**
 * A check of {@link PermissionChecker} needs an answer from an external backend. The caller waits for it, and then repeats the same
 * check. So a command checks before it changes anything.
 */
public final class AuthorizationPendingException extends RuntimeException {
    private final transient CompletionStage<Void> answered;

    AuthorizationPendingException(CompletionStage<Void> answered) {
        super("an authentication backend has not answered yet", null, false, false);
        this.answered = answered;
    }

    /** Completes on any thread. It never fails: the repeated check reports an outage. */
    public CompletionStage<Void> answered() {
        return answered;
    }
}
