package io.leveret.admin.security;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerUnavailableException;
import jakarta.servlet.ServletContext;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.RememberMeAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UsernameNotFoundException;
import org.springframework.security.web.authentication.rememberme.TokenBasedRememberMeServices;

/**
 * Lets an internal user's login hold at every admin of the cluster, because a balancer may send each request to another one. An admin that has no
 * session for the browser begins one from this cookie.
 *
 * <p>The cookie has the user's name and the end of its validity. It is signed with the cluster's secret and the user's stamp, so
 * a new password or other tags make it void.
 */
final class LoginCookie extends TokenBasedRememberMeServices {
    static final Duration VALIDITY = Duration.ofHours(8);

    private static final String NAME = "leveret-login";
    private static final int SESSION_COOKIE_MAX_AGE = -1;

    LoginCookie(String secret, BrokerQueries queries) {
        super(
                secret,
                name -> queries.findPermissions(name)
                        .map(user -> new Account(SignedInUser.of(user, queries)))
                        .orElseThrow(() -> new UsernameNotFoundException("there is no such user")));
        setAlwaysRemember(true);
        setCookieName(NAME);
        setTokenValiditySeconds((int) VALIDITY.toSeconds());
        setCookieCustomizer(cookie -> {
            cookie.setMaxAge(SESSION_COOKIE_MAX_AGE);
            cookie.setAttribute("SameSite", "Lax");
        });
    }

    @Override
    public @Nullable Authentication autoLogin(HttpServletRequest request, HttpServletResponse response) {
        try {
            return super.autoLogin(request, response);
        } catch (BrokerUnavailableException e) {
            // The login form says why. The cookie stays, and counts again when a node answers.
            return null;
        }
    }

    /** Removes an internal user's login from the browser. Its session may be at another admin, which this one cannot end. */
    static void clear(HttpServletRequest request, HttpServletResponse response) {
        response.addCookie(EncryptedCookie.newCookie(NAME, "", request));
        ServletContext context = request.getServletContext();
        Cookie session =
                EncryptedCookie.newCookie(context.getSessionCookieConfig().getName(), "", request);
        // Tomcat does not know a prefix that a proxy has removed.
        session.setPath(context.getContextPath().isEmpty() ? "/" : context.getContextPath());
        response.addCookie(session);
    }

    /** An external user's name must never get into this cookie, where it would stand for the internal user. */
    @Override
    public void onLoginSuccess(HttpServletRequest request, HttpServletResponse response, Authentication login) {
        if (login.getPrincipal() instanceof SignedInUser) {
            super.onLoginSuccess(request, response, login);
        } else {
            clear(request, response);
        }
    }

    @Override
    public void logout(HttpServletRequest request, HttpServletResponse response, @Nullable Authentication login) {
        clear(request, response);
    }

    @Override
    protected String retrieveUserName(Authentication login) {
        return login.getName();
    }

    @Override
    protected @Nullable String retrievePassword(Authentication login) {
        return login.getPrincipal() instanceof SignedInUser user ? user.stamp() : null;
    }

    @Override
    protected Authentication createSuccessfulAuthentication(HttpServletRequest request, UserDetails account) {
        return new RememberMeAuthenticationToken(getKey(), ((Account) account).user, List.of());
    }

    /** A user for Spring, with the stamp in the place of the password. */
    private static final class Account extends User {
        private final SignedInUser user;

        Account(SignedInUser user) {
            super(user.name(), user.stamp(), List.of());
            this.user = user;
        }
    }
}
