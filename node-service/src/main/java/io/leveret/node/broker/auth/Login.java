package io.leveret.node.broker.auth;

import io.leveret.model.UserName;

/**
 * An authenticated user. The name alone is not an identity, because two backends may have users of the same name.
 *
 * @param account the account from the authorizing backend, with the tags from both backends. An internal user's tags
 *     are not included, since they are looked up for each check.
 * @param peerHost the client's IP address; empty for an internal user
 */
public record Login(ChainLink link, Account account, String peerHost) {
    /** Creates the login of an internal user. */
    public Login(UserName user) {
        this(ChainLink.INTERNAL, InternalBackend.account(user), "");
    }

    public UserName user() {
        return account.name();
    }

    public boolean isInternal() {
        return link.equals(ChainLink.INTERNAL);
    }

    /** Returns whether the permissions are those of the internal user with this name. */
    public boolean hasInternalPermissions() {
        return link.authz().equals(AuthBackend.INTERNAL);
    }

    public boolean expires() {
        return account.expiresAtMillis() != Account.NEVER;
    }
}
