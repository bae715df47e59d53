package io.leveret.node.broker.auth;

import java.util.concurrent.CompletionStage;

/**
 * A check of {@link PermissionChecker} needs an answer from an external backend. The caller waits for it, and then repeats the same
 * check. So a command checks before it changes anything.
 */
public final class AuthorizationPendingException extends RuntimeException {
    private final transient CompletionStage<Void> completion;

    AuthorizationPendingException(CompletionStage<Void> completion) {
        super("an authentication backend has not answered yet", null, false, false);
        this.completion = completion;
    }

    /** Completes on any thread. It never fails: the repeated check reports an outage. */
    public CompletionStage<Void> completion() {
        return completion;
    }
}
