package io.leveret.node.broker.auth;

import io.leveret.model.UserName;

/**
 * An authenticated user. The name alone does not say who that is, because two backends may know the same one.
 *
 * @param account from the backend that gives the rights, with the tags of both. The tags of an internal user are not in it,
 *     since they are looked up for each check.
 * @param peerHost the client's IP address; empty for an internal user
 */
public record Login(ChainLink link, Account account, String peerHost) {
    /** An internal user. */
    public Login(UserName user) {
        this(ChainLink.INTERNAL, InternalBackend.account(user), "");
    }

    public UserName user() {
        return account.name();
    }

    public boolean isInternal() {
        return link.equals(ChainLink.INTERNAL);
    }

    /** Whether its permissions are those of the internal user with this name. */
    public boolean hasInternalPermissions() {
        return link.authz().equals(AuthBackend.INTERNAL);
    }

    public boolean expires() {
        return account.expiresAtMillis() != Account.NEVER;
    }
}
