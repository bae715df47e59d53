package io.leveret.admin.security;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.LoginKind;
import io.leveret.model.api.Tag;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import java.util.List;
import org.springframework.security.authentication.AuthenticationProvider;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.InsufficientAuthenticationException;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.web.authentication.WebAuthenticationDetails;
import org.springframework.stereotype.Component;

/**
 * Checks the login form's password with the cluster. Spring detects this bean automatically, and registering it
 * explicitly as well would check a wrong password twice.
 */
@Component
class PasswordAuthenticationProvider implements AuthenticationProvider {
    private final BrokerQueries queries;
    private final ExternalLoginManager externalLogins;
    private final LoginSettings settings;

    PasswordAuthenticationProvider(BrokerQueries queries, ExternalLoginManager externalLogins, LoginSettings settings) {
        this.queries = queries;
        this.externalLogins = externalLogins;
        this.settings = settings;
    }

    @Override
    public Authentication authenticate(Authentication auth) {
        if (!settings.hasPasswordForm()) {
            throw new LoginFailedException("Logins with a password are disabled.");
        }
        AuthenticatedUser verified = verifyPassword(auth);
        if (verified.external() != null) {
            return LoginStore.authentication(externalLogins.createLogin(verified, null));
        }
        SignedInUser user = SignedInUser.of(verified, queries);
        if (!user.has(Tag.MANAGEMENT)) {
            throw new InsufficientAuthenticationException("The user has no tag for the management UI.");
        }
        return UsernamePasswordAuthenticationToken.authenticated(user, null, List.of());
    }

    private AuthenticatedUser verifyPassword(Authentication auth) {
        String peer = auth.getDetails() instanceof WebAuthenticationDetails details ? details.getRemoteAddress() : "";
        Credentials credentials = new Credentials(auth.getName(), String.valueOf(auth.getCredentials()), peer);
        try {
            return queries.authenticate(LoginKind.PASSWORD, credentials)
                    .orElseThrow(() -> new BadCredentialsException("The user name or the password is wrong."));
        } catch (BrokerUnavailableException | BrokerRefusedException e) {
            throw LoginFailedException.unverifiable(e);
        }
    }

    @Override
    public boolean supports(Class<?> type) {
        return UsernamePasswordAuthenticationToken.class.isAssignableFrom(type);
    }
}
