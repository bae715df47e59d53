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
 * Makes an internal user's login valid on every admin behind a load balancer. An admin that has no session for the
 * browser creates one from this cookie, which holds the user name and an expiry time. It is signed with the cluster
 * secret and the user's stamp, so changing the password or tags invalidates it.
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
            // The login form explains the outage. Keep the cookie, which works again once a node responds.
            return null;
        }
    }

    /** Removes an internal user's login cookie, and the session cookie too, as the session may be on another admin. */
    static void clear(HttpServletRequest request, HttpServletResponse response) {
        response.addCookie(EncryptedCookie.newCookie(NAME, "", request));
        ServletContext context = request.getServletContext();
        Cookie session =
                EncryptedCookie.newCookie(context.getSessionCookieConfig().getName(), "", request);
        // Tomcat set this cookie without any path prefix that a proxy has stripped.
        session.setPath(context.getContextPath().isEmpty() ? "/" : context.getContextPath());
        response.addCookie(session);
    }

    /** Never stores an external user's name, which would be mistaken for the internal user of that name. */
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

    /** Adapts a user to Spring Security, with the stamp in place of the password. */
    private static final class Account extends User {
        private final SignedInUser user;

        Account(SignedInUser user) {
            super(user.name(), user.stamp(), List.of());
            this.user = user;
        }
    }
}
