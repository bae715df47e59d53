package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.ExternalLogin;
import io.leveret.admin.security.ExternalLoginManager;
import io.leveret.admin.security.LoginSettings;
import io.leveret.admin.security.PublicEndpoint;
import io.leveret.admin.security.RequestPaths;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SavedRequestCookie;
import io.leveret.admin.security.SignedInUser;
import io.leveret.model.control.AuthenticatedUser;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.stereotype.Component;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Fetches the user's permissions from the cluster on every page request, and checks the tags, so changes made anywhere
 * apply immediately. A session ends when its user is deleted, the password or tags change, or its token expires.
 * Nothing is cached, because the query is cheap and any node can serve it locally.
 */
@Component
public class PageAccessInterceptor implements HandlerInterceptor {
    private final BrokerQueries queries;
    private final ExternalLoginManager externalLogins;
    private final LoginSettings settings;

    PageAccessInterceptor(BrokerQueries queries, ExternalLoginManager externalLogins, LoginSettings settings) {
        this.settings = settings;
        this.externalLogins = externalLogins;
        this.queries = queries;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws IOException, ServletException {
        if (!(handler instanceof HandlerMethod method)
                || method.hasMethodAnnotation(PublicEndpoint.class)
                || request.getDispatcherType() == DispatcherType.ERROR) {
            return true;
        }
        Authentication auth = SecurityContextHolder.getContext().getAuthentication();
        Object login = auth == null ? null : auth.getPrincipal();
        boolean isSso = login instanceof ExternalLogin external && external.sso() != null;
        // The cookie may have been issued before password logins were disabled.
        if (!isSso && !settings.hasPasswordForm()) {
            logOut("/login?expired", request, response);
            return false;
        }
        SignedInUser current = refreshUser(login, request, response)
                .map(user -> SignedInUser.of(user, queries))
                .orElse(null);
        if (current == null) {
            handleExpiredLogin(isSso, request, response);
            return false;
        }
        // Create a new security context, because the current one is shared with the session's other requests.
        SecurityContextHolder.setContext(
                new SecurityContextImpl(UsernamePasswordAuthenticationToken.authenticated(current, null, List.of())));
        RequiresTag required = method.hasMethodAnnotation(RequiresTag.class)
                ? method.getMethodAnnotation(RequiresTag.class)
                : method.getBeanType().getAnnotation(RequiresTag.class);
        if (required != null) {
            NoAccessException.requireTag(current, required.value());
        }
        return true;
    }

    /** Returns the user with up-to-date permissions, or empty if the login is no longer valid. */
    private Optional<AuthenticatedUser> refreshUser(
            @Nullable Object login, HttpServletRequest request, HttpServletResponse response) {
        if (login instanceof ExternalLogin external) {
            return externalLogins.currentUser(external, request, response);
        }
        return login instanceof SignedInUser sessionUser
                ? queries.findPermissions(sessionUser.name())
                        .filter(latest -> latest.stamp().equals(sessionUser.stamp()))
                : Optional.empty();
    }

    /**
     * Restarts single sign-on for a GET, since the provider's session may still be valid. Otherwise logs out, because a
     * form submission would not survive the redirect.
     */
    private static void handleExpiredLogin(boolean isSso, HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        if (isSso && request.getMethod().equals("GET")) {
            SavedRequestCookie.save(request, response);
            response.sendRedirect(request.getContextPath() + RequestPaths.SSO_START);
        } else {
            logOut(isSso ? "/login?expired" : "/login?ended", request, response);
        }
    }

    private static void logOut(String page, HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        request.logout();
        response.sendRedirect(request.getContextPath() + page);
    }
}
