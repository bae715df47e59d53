package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.OpenToAll;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.ApiAccess;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.stereotype.Component;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Asks the cluster at every request for a page what its user may do now, and checks the user's tags.
 *
 * <p>So permissions count from the next request on, whichever admin or node changed them. A session ends when its user
 * is deleted, or gets another password or other tags. Nothing is cached: the question is small, and any node answers it
 * by itself.
 */
@Component
public class PageAccess implements HandlerInterceptor {
    private final BrokerQueries queries;

    PageAccess(BrokerQueries queries) {
        this.queries = queries;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws IOException, ServletException {
        if (!(handler instanceof HandlerMethod method)
                || method.hasMethodAnnotation(OpenToAll.class)
                || request.getDispatcherType() == DispatcherType.ERROR) {
            return true;
        }
        Authentication session = SecurityContextHolder.getContext().getAuthentication();
        SignedInUser now =
                session != null && session.getPrincipal() instanceof SignedInUser then ? current(then) : null;
        if (now == null) {
            request.logout();
            response.sendRedirect(request.getContextPath() + "/login?ended");
            return false;
        }
        // A new context, because the one of the session is shared with its other requests.
        SecurityContextHolder.setContext(
                new SecurityContextImpl(UsernamePasswordAuthenticationToken.authenticated(now, null, List.of())));
        RequiresTag needs = ApiAccess.needs(method);
        if (needs != null) {
            NoAccessException.unless(now, needs.value());
        }
        return true;
    }

    /** The user with the present rights; null when the session must end. */
    private @Nullable SignedInUser current(SignedInUser then) {
        return queries.rights(then.name())
                .map(SignedInUser::of)
                .filter(now -> now.stamp().equals(then.stamp()))
                .orElse(null);
    }
}
