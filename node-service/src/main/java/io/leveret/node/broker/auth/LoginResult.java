package io.leveret.node.broker.auth;

/** The answer of one backend to a login. */
public sealed interface LoginResult {
    record Accepted(Account account) implements LoginResult {}

    /** @param reason for the log and {@code explain_login}, such as "the token expired at …". Clients do not see it. */
    record Refused(String reason) implements LoginResult {}
}
