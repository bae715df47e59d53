package io.leveret.admin.security;

import io.leveret.admin.cluster.ClusterSettings;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Clock;
import java.util.List;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.DeferredSecurityContext;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.stereotype.Component;

/**
 * Stores an internal user's login in the session, and an {@link ExternalLogin} only in a cookie, so that all admin
 * instances see a renewal or logout immediately. A browser has one login: saving either kind removes the other.
 */
@Component
class LoginStore extends HttpSessionSecurityContextRepository {
    private final EncryptedCookie<ExternalLogin> cookie;

    LoginStore(ClusterSettings cluster, Clock clock) {
        cookie = new EncryptedCookie<>("leveret-ticket", ExternalLogin.class, cluster.sharedSecret(), clock);
    }

    private record LoadedContext(SecurityContext context) implements DeferredSecurityContext {
        @Override
        public SecurityContext get() {
            return context;
        }

        @Override
        public boolean isGenerated() {
            return false;
        }
    }

    static Authentication authentication(ExternalLogin login) {
        return UsernamePasswordAuthenticationToken.authenticated(login, null, List.of());
    }

    @Override
    public DeferredSecurityContext loadDeferredContext(HttpServletRequest request) {
        return cookie.read(request)
                .<DeferredSecurityContext>map(
                        login -> new LoadedContext(new SecurityContextImpl(authentication(login))))
                .orElseGet(() -> super.loadDeferredContext(request));
    }

    @Override
    public void saveContext(SecurityContext context, HttpServletRequest request, HttpServletResponse response) {
        Authentication authentication = context.getAuthentication();
        if (authentication != null && authentication.getPrincipal() instanceof ExternalLogin login) {
            save(login, request, response);
            super.saveContext(new SecurityContextImpl(), request, response);
        } else {
            cookie.clear(request, response);
            super.saveContext(context, request, response);
        }
    }

    void save(ExternalLogin login, HttpServletRequest request, HttpServletResponse response) {
        cookie.write(login, login.untilMillis(), request, response);
    }

    /** Returns the number of cookie characters needed to store the login. */
    int length(ExternalLogin login) {
        return cookie.encodedLength(login);
    }
}
