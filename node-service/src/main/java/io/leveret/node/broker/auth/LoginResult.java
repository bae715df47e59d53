package io.leveret.node.broker.auth;

/** The result of a login at one backend. */
public sealed interface LoginResult {
    record Accepted(Account account) implements LoginResult {}

    /** @param reason for the log and {@code explain_login}, such as "the token expired at …"; hidden from clients */
    record Refused(String reason) implements LoginResult {}
}
