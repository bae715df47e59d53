package io.leveret.admin.security;

import org.springframework.security.core.AuthenticationException;

/** Thrown when a UI login fails for a reason other than a wrong password. The login page shows the message. */
public final class LoginFailedException extends AuthenticationException {
    public LoginFailedException(String message) {
        super(message);
    }

    /** Creates the exception for credentials that the cluster was unable to check. */
    public static LoginFailedException unverifiable(RuntimeException cause) {
        return new LoginFailedException("The login cannot be checked now: " + cause.getMessage());
    }
}
