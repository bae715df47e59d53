package io.leveret.admin.security;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.LoginKind;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.admin.sso.OidcClient;
import io.leveret.admin.sso.ProviderException;
import io.leveret.admin.sso.Tokens;
import io.leveret.model.api.Tag;
import io.leveret.model.control.AuthenticatedUser;
import io.leveret.model.control.Credentials;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/** Creates, validates and renews UI logins from LDAP, an HTTP service or an identity provider. Thread-safe. */
@Component
public class ExternalLoginManager {
    /** A token is renewed this long before it expires, or halfway through its lifetime if that is later. */
    private static final long RENEWAL_MARGIN_MILLIS = 30_000;

    private final BrokerQueries queries;
    private final LoginStore store;
    private final LoginSettings settings;
    private final ObjectProvider<OidcClient> oidcClient;
    private final Clock clock;

    ExternalLoginManager(
            BrokerQueries queries,
            LoginStore store,
            LoginSettings settings,
            ObjectProvider<OidcClient> oidcClient,
            Clock clock) {
        this.queries = queries;
        this.store = store;
        this.settings = settings;
        this.oidcClient = oidcClient;
        this.clock = clock;
    }

    /**
     * Creates the login for a user of an external backend. {@code tokens} is null for a password login.
     *
     * @throws LoginFailedException if the user may not use the UI, or if the login does not fit in the cookies
     */
    ExternalLogin createLogin(AuthenticatedUser user, @Nullable Tokens tokens) {
        return createLogin(user, tokens, clock.millis() + LoginCookie.VALIDITY.toMillis());
    }

    private ExternalLogin createLogin(AuthenticatedUser user, @Nullable Tokens tokens, long untilMillis) {
        AuthenticatedUser.External external = Objects.requireNonNull(user.external());
        if (!Tag.MANAGEMENT.isGrantedBy(user.tags())) {
            throw new LoginFailedException("The user " + user.name() + " has none of the tags management, policymaker,"
                    + " monitoring, administrator. They come from the backend " + external.backend()
                    + ": see 'leveretctl explain_login'.");
        }
        ExternalLogin login = new ExternalLogin(
                SignedInUser.identity(user.name(), external), external.ticket(), user.stamp(), untilMillis, null);
        return fitToCookies(login, tokens, renewAt(external.expiresAt()), user.name());
    }

    /** Returns the login with as many of the tokens as fit in the cookies. */
    private ExternalLogin fitToCookies(ExternalLogin login, @Nullable Tokens tokens, long renewAt, String user) {
        List<ExternalLogin> candidates = tokens == null
                ? List.of(login)
                : List.of(
                        login.withSso(new ExternalLogin.Sso(tokens.refreshToken(), tokens.idToken(), renewAt)),
                        login.withSso(new ExternalLogin.Sso(tokens.refreshToken(), null, renewAt)),
                        login.withSso(new ExternalLogin.Sso(null, null, renewAt)));
        return candidates.stream()
                .filter(candidate -> store.length(candidate) <= EncryptedCookie.MAX_CHARS)
                .findFirst()
                .orElseThrow(() -> new LoginFailedException("The login of " + user + " takes "
                        + store.length(login) + " characters in cookies, and the limit is " + EncryptedCookie.MAX_CHARS
                        + ". Give the user fewer scopes, or use wildcards in them."));
    }

    private long renewAt(@Nullable Long expiresAt) {
        return expiresAt == null
                ? Long.MAX_VALUE
                : expiresAt - Math.min(RENEWAL_MARGIN_MILLIS, (expiresAt - clock.millis()) / 2);
    }

    /**
     * Validates the access token with the cluster, and replaces the browser's current login. Returns false if the
     * cluster refuses the token, and throws for the same reasons as {@link #createLogin}.
     */
    public boolean logIn(Tokens tokens, HttpServletRequest request, HttpServletResponse response) {
        Optional<ExternalLogin> login =
                authenticate(LoginKind.TOKEN, tokens.accessToken(), request).map(user -> createLogin(user, tokens));
        login.ifPresent(newLogin -> {
            LoginCookie.clear(request, response);
            store.save(newLogin, request, response);
        });
        return login.isPresent();
    }

    /**
     * Returns the user with up-to-date permissions, or empty if the node reports the login as revoked or expired.
     *
     * @throws ProviderException if the token has expired and cannot be renewed until the identity provider is back
     */
    public Optional<AuthenticatedUser> currentUser(
            ExternalLogin login, HttpServletRequest request, HttpServletResponse response) {
        Optional<Tokens> tokens;
        try {
            tokens = renewIfDue(login, request);
        } catch (ProviderException e) {
            return Optional.of(verifyTicket(login, request).orElseThrow(() -> e));
        }
        return tokens.isPresent() ? verifyTokens(tokens.get(), login, request, response) : verifyTicket(login, request);
    }

    private Optional<AuthenticatedUser> verifyTicket(ExternalLogin login, HttpServletRequest request) {
        return authenticate(LoginKind.TICKET, login.ticket(), request)
                .filter(user -> user.stamp().equals(login.stamp()));
    }

    private Optional<AuthenticatedUser> verifyTokens(
            Tokens tokens, ExternalLogin login, HttpServletRequest request, HttpServletResponse response) {
        Optional<AuthenticatedUser> user;
        try {
            user = authenticate(LoginKind.TOKEN, tokens.accessToken(), request);
        } catch (BrokerUnavailableException | BrokerRefusedException | UnknownOutcomeException e) {
            // Save the new refresh token, because the old one may now be revoked. The success path saves it below, and
            // a response must not set these cookies twice.
            store.save(
                    fitToCookies(
                            login, tokens, Objects.requireNonNull(login.sso()).renewAtMillis(), login.identity()),
                    request,
                    response);
            throw e;
        }
        try {
            user.ifPresent(renewed -> store.save(createLogin(renewed, tokens, login.untilMillis()), request, response));
            return user;
        } catch (LoginFailedException e) {
            // Treat the user as logged out. The next login fails in the same way, and shows the error.
            return Optional.empty();
        }
    }

    private Optional<Tokens> renewIfDue(ExternalLogin login, HttpServletRequest request) {
        ExternalLogin.Sso sso = login.sso();
        String refreshToken = sso == null ? null : sso.refreshToken();
        if (sso == null || refreshToken == null || clock.millis() < sso.renewAtMillis() || settings.sso() == null) {
            return Optional.empty();
        }
        return oidcClient
                .getObject()
                .renew(login.ticket(), refreshToken, RequestPaths.baseUrl(request))
                .map(newTokens -> new Tokens(newTokens.accessToken(), newTokens.refreshToken(), sso.idToken()));
    }

    private Optional<AuthenticatedUser> authenticate(LoginKind kind, String secret, HttpServletRequest request) {
        return queries.authenticate(kind, new Credentials("", secret, request.getRemoteAddr()));
    }
}
