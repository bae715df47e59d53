package io.leveret.node.broker.auth.ldap;

import java.util.regex.Pattern;

/** Thrown when a healthy server responds to a bind or search with an error. */
final class RejectedException extends Exception {
    /** Active Directory's codes for an unknown, disabled or expired account, in the diagnostic message of a bind. */
    private static final Pattern ACCOUNT_REVOKED = Pattern.compile("AcceptSecurityContext error, data (525|533|701),");

    private final boolean isInvalidCredentials;

    RejectedException(String reason) {
        this(reason, false);
    }

    RejectedException(String reason, boolean isInvalidCredentials) {
        super(reason, null, false, false);
        this.isInvalidCredentials = isInvalidCredentials;
    }

    boolean isInvalidCredentials() {
        return isInvalidCredentials;
    }

    /** Returns whether the server says that a bind failed because of the account, and not its password. */
    boolean isAccountRevoked() {
        return ACCOUNT_REVOKED.matcher(reason()).find();
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
