package io.leveret.admin.login;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.ClusterSettings;
import io.leveret.admin.security.EncryptedCookie;
import io.leveret.admin.security.ExternalLoginManager;
import io.leveret.admin.security.LoginFailedException;
import io.leveret.admin.security.LoginFailureCookie;
import io.leveret.admin.security.LoginSettings;
import io.leveret.admin.security.PublicEndpoint;
import io.leveret.admin.security.RequestPaths;
import io.leveret.admin.security.SavedRequestCookie;
import io.leveret.admin.sso.OidcClient;
import io.leveret.admin.sso.PendingLogin;
import io.leveret.admin.sso.ProviderException;
import io.leveret.model.api.AuthOperations;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Redirects to the identity provider and handles its callback. Stateless, so any instance can serve the callback. */
@Controller
class SsoPages {
    private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(15);

    private final LoginSettings settings;
    private final ObjectProvider<OidcClient> oidcClient;
    private final ExternalLoginManager logins;
    private final LoginFailureCookie failures;
    private final BrokerQueries queries;
    private final EncryptedCookie<PendingLogin> cookie;
    private final Clock clock;

    SsoPages(
            LoginSettings settings,
            ObjectProvider<OidcClient> oidcClient,
            ExternalLoginManager logins,
            LoginFailureCookie failures,
            BrokerQueries queries,
            ClusterSettings cluster,
            Clock clock) {
        this.settings = settings;
        this.oidcClient = oidcClient;
        this.logins = logins;
        this.failures = failures;
        this.queries = queries;
        this.cookie = new EncryptedCookie<>("leveret-sso", PendingLogin.class, cluster.sharedSecret(), clock);
        this.clock = clock;
    }

    /** Starts single sign-on. The {@code again} parameter forces a login prompt, so that users can switch accounts. */
    @GetMapping(RequestPaths.SSO_START)
    @PublicEndpoint
    void start(HttpServletRequest request, HttpServletResponse response) throws IOException {
        redirectToProvider(true, request.getParameter("again") != null, request, response);
    }

    private void redirectToProvider(
            boolean hasResource, boolean forcePrompt, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        OidcClient.Redirect redirect = client().startLogin(
                        request, RequestPaths.baseUrl(request) + RequestPaths.SSO_CALLBACK, hasResource, forcePrompt);
        cookie.write(redirect.pending(), clock.millis() + LOGIN_TIMEOUT.toMillis(), request, response);
        response.sendRedirect(redirect.url());
    }

    @GetMapping(RequestPaths.SSO_CALLBACK)
    @PublicEndpoint
    void callback(@RequestParam Map<String, String> query, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        PendingLogin pending = cookie.read(request)
                .filter(login -> login.state().equals(query.get("state")))
                .orElseThrow(() -> new LoginFailedException("This login did not begin in this browser tab, or it took"
                        + " over " + LOGIN_TIMEOUT.toMinutes() + " minutes. Try again."));
        String error = query.getOrDefault("error", "no code");
        // Some providers reject a "resource" parameter that is not a URI, so retry without the parameter.
        if (error.equals("invalid_target") && pending.hasResource()) {
            redirectToProvider(false, pending.asksAgain(), request, response);
            return;
        }
        cookie.clear(request, response);
        String code = query.getOrDefault("code", "");
        if (code.isBlank()) {
            String description = query.get("error_description");
            throw new LoginFailedException("The identity provider refused the login: " + error
                    + (description == null ? "" : " (" + description + ")"));
        }
        if (!logins.logIn(client().finishLogin(pending, code), request, response)) {
            throw new LoginFailedException("The cluster refused the access token. " + tokenRefusalHint());
        }
        SavedRequestCookie.redirect(request, response);
    }

    private String tokenRefusalHint() {
        boolean acceptsTokens = queries.find(AuthOperations.CHAIN.at()).stream()
                .flatMap(List::stream)
                .anyMatch(backend -> backend.startsWith("oauth2"));
        return acceptsTokens
                ? "The node's log has the reason. Check the token's audience and auth_oauth2.resource_server_id."
                : "Add oauth2 to auth_backends on the nodes.";
    }

    private OidcClient client() {
        if (settings.sso() == null) {
            throw new LoginFailedException("Single sign-on is off at this admin.");
        }
        return oidcClient.getObject();
    }

    @ExceptionHandler({LoginFailedException.class, ProviderException.class})
    void onLoginError(RuntimeException e, HttpServletRequest request, HttpServletResponse response) throws IOException {
        failures.redirect(String.valueOf(e.getMessage()), request, response);
    }

    @ExceptionHandler({BrokerUnavailableException.class, BrokerRefusedException.class})
    void onNodeError(RuntimeException e, HttpServletRequest request, HttpServletResponse response) throws IOException {
        onLoginError(LoginFailedException.unverifiable(e), request, response);
    }
}
