package io.leveret.admin.security;

import io.leveret.admin.sso.OidcClient;
import io.leveret.admin.sso.ProviderException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.http.MediaType;
import org.springframework.security.core.Authentication;
import org.springframework.security.web.authentication.logout.LogoutSuccessHandler;
import org.springframework.stereotype.Component;
import org.springframework.web.util.HtmlUtils;

/** Redirects after logout to the login page, or first to the identity provider to end the session there too. */
@Component
class LogoutRedirectHandler implements LogoutSuccessHandler {
    private final LoginSettings settings;
    private final ObjectProvider<OidcClient> oidcClient;

    LogoutRedirectHandler(LoginSettings settings, ObjectProvider<OidcClient> oidcClient) {
        this.settings = settings;
        this.oidcClient = oidcClient;
    }

    @Override
    public void onLogoutSuccess(HttpServletRequest request, HttpServletResponse response, @Nullable Authentication auth)
            throws IOException {
        ExternalLogin.Sso sso = auth != null && auth.getPrincipal() instanceof ExternalLogin login ? login.sso() : null;
        try {
            Optional<String> url = sso == null || settings.sso() == null
                    ? Optional.empty()
                    : oidcClient.getObject().logoutUrl(sso.idToken(), RequestPaths.baseUrl(request) + "/");
            if (url.isPresent()) {
                redirectByRefresh(url.get(), response);
            } else {
                response.sendRedirect(request.getContextPath() + "/login?out");
            }
        } catch (ProviderException e) {
            response.sendRedirect(request.getContextPath() + "/login?out=here");
        }
    }

    /** Redirects with a Refresh header, because the CSP's {@code form-action 'self'} would block an HTTP redirect. */
    private static void redirectByRefresh(String url, HttpServletResponse response) throws IOException {
        response.setHeader("Refresh", "0; url=" + url);
        response.setContentType(MediaType.TEXT_HTML_VALUE);
        response.getWriter()
                .print("<!DOCTYPE html><html lang=\"en\"><title>Log out</title><a href=\"" + HtmlUtils.htmlEscape(url)
                        + "\">Log out at the identity provider</a></html>\n");
    }
}
