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
 * Makes an internal user's login valid on every admin instance behind a load balancer. An instance without a session
 * for the browser creates one from this cookie, which holds the user name and an expiry time. The signature covers the
 * cluster secret and {@link SignedInUser#stamp}, so changing the password or tags invalidates it.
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
            // The cluster is unreachable, which the login page reports. Keep the cookie for when it is back.
            return null;
        }
    }

    /** Removes the login cookie, and also the session cookie, as a session on another instance cannot be ended. */
    static void clear(HttpServletRequest request, HttpServletResponse response) {
        response.addCookie(EncryptedCookie.newCookie(NAME, "", request));
        ServletContext context = request.getServletContext();
        Cookie session =
                EncryptedCookie.newCookie(context.getSessionCookieConfig().getName(), "", request);
        // Use the path with which Tomcat set the cookie, which lacks any prefix that a proxy strips.
        session.setPath(context.getContextPath().isEmpty() ? "/" : context.getContextPath());
        response.addCookie(session);
    }

    /** Sets the cookie for internal users only. An external user could be mistaken for an internal namesake. */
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

    /** Adapts a user to Spring Security, with {@link SignedInUser#stamp} in place of the password. */
    private static final class Account extends User {
        private final SignedInUser user;

        Account(SignedInUser user) {
            super(user.name(), user.stamp(), List.of());
            this.user = user;
        }
    }
}
