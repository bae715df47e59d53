package io.leveret.node.broker.auth;

import java.util.concurrent.CompletionStage;

/**
 * Thrown when a check in {@link PermissionChecker} has to wait for an external backend. The caller waits for the
 * response, and then repeats the check. A command must therefore run its checks before it changes anything.
 */
public final class AuthorizationPendingException extends RuntimeException {
    private final transient CompletionStage<Void> completion;

    AuthorizationPendingException(CompletionStage<Void> completion) {
        super("an authentication backend has not responded yet", null, false, false);
        this.completion = completion;
    }

    /** Returns a stage that completes on any thread when the check can be retried. The stage never fails. */
    public CompletionStage<Void> completion() {
        return completion;
    }
}
