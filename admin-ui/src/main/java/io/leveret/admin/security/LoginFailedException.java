package io.leveret.admin.security;

import org.springframework.security.core.AuthenticationException;

/** A login to the management UI has failed for another reason than a wrong password. The login page shows the message. */
public final class LoginFailedException extends AuthenticationException {
    public LoginFailedException(String message) {
        super(message);
    }

    /** The cluster could not tell whether the login is right. */
    public static LoginFailedException unverifiable(RuntimeException cause) {
        return new LoginFailedException("The login cannot be checked now: " + cause.getMessage());
    }
}
