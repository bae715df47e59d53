package io.leveret.admin.sso;

import jakarta.servlet.http.HttpServletRequest;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.security.oauth2.client.authentication.OAuth2LoginAuthenticationToken;
import org.springframework.security.oauth2.client.endpoint.OAuth2RefreshTokenGrantRequest;
import org.springframework.security.oauth2.client.endpoint.RestClientAuthorizationCodeTokenResponseClient;
import org.springframework.security.oauth2.client.endpoint.RestClientRefreshTokenTokenResponseClient;
import org.springframework.security.oauth2.client.oidc.authentication.OidcAuthorizationCodeAuthenticationProvider;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.client.web.DefaultOAuth2AuthorizationRequestResolver;
import org.springframework.security.oauth2.client.web.OAuth2AuthorizationRequestCustomizers;
import org.springframework.security.oauth2.core.OAuth2AccessToken;
import org.springframework.security.oauth2.core.OAuth2AuthenticationException;
import org.springframework.security.oauth2.core.OAuth2AuthorizationException;
import org.springframework.security.oauth2.core.OAuth2Error;
import org.springframework.security.oauth2.core.OAuth2RefreshToken;
import org.springframework.security.oauth2.core.endpoint.OAuth2AccessTokenResponse;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationExchange;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationResponse;
import org.springframework.security.oauth2.core.endpoint.PkceParameterNames;
import org.springframework.security.oauth2.core.oidc.endpoint.OidcParameterNames;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.client.RestClient;
import org.springframework.web.util.UriComponentsBuilder;
import org.springframework.web.util.UriUtils;

/**
 * The authorization code flow with PKCE, renewal and logout. It keeps nothing about a login, so each step may happen at another
 * admin. It first contacts the provider when somebody logs in. Failures are {@link ProviderException}s. Any thread.
 */
public final class OidcClient {
    private static final Logger LOG = LoggerFactory.getLogger(OidcClient.class);

    /** Short, so that the login page can tell that the provider is down. */
    private static final Duration DISCOVERY_KEPT = Duration.ofSeconds(15);

    /** Until then, requests that a browser sent before it had the new cookie have arrived. */
    private static final Duration RENEWAL_KEPT = Duration.ofSeconds(30);

    /** Anybody can begin a login, or return with a made-up code. A slow provider must not get all request threads that way. */
    private static final int LOGINS_MAX = 20;

    private final Semaphore logins = new Semaphore(LOGINS_MAX);
    private final SsoSettings settings;
    private final Supplier<RestClient> http;
    private final CallCoalescer<IdentityProvider> discoveries;
    private final CallCoalescer<Optional<Tokens>> renewals;

    /** Where the browser must go, and what its return is checked against. */
    public record Redirect(String url, PendingLogin pending) {}

    public OidcClient(SsoSettings settings, Clock clock) {
        this.settings = settings;
        this.http = SingletonSupplier.of(() -> ProviderHttp.client(settings.authorities()))::obtain;
        this.discoveries = new CallCoalescer<>(DISCOVERY_KEPT, clock);
        this.renewals = new CallCoalescer<>(RENEWAL_KEPT, clock);
    }

    private IdentityProvider provider() {
        return discoveries.get("", () -> IdentityProvider.discover(settings, http.get()));
    }

    private <T> T limited(Supplier<T> step) {
        if (!logins.tryAcquire()) {
            throw ProviderHttp.failed(LOGINS_MAX + " logins are waiting for it already");
        }
        try {
            return step.get();
        } finally {
            logins.release();
        }
    }

    /**
     * Begins a login. Like RabbitMQ's UI, it names the resource server as {@code audience} and as {@code resource}.
     *
     * @param hasResource false for a provider that has refused that parameter
     * @param asksAgain whether the provider must ask for the user, even if it has a session
     */
    public Redirect begin(HttpServletRequest request, String redirectUri, boolean hasResource, boolean asksAgain) {
        IdentityProvider provider = limited(this::provider);
        ClientRegistration registration = provider.registration();
        boolean namesResource = hasResource && !provider.isEntra();
        DefaultOAuth2AuthorizationRequestResolver resolver =
                new DefaultOAuth2AuthorizationRequestResolver(id -> registration, "/login");
        resolver.setAuthorizationRequestCustomizer(OAuth2AuthorizationRequestCustomizers.withPkce()
                .andThen(builder -> builder.redirectUri(redirectUri).additionalParameters(parameters -> {
                    if (!settings.resourceServerId().isEmpty()) {
                        (namesResource ? List.of("audience", "resource") : List.of("audience"))
                                .forEach(name -> parameters.put(name, settings.resourceServerId()));
                    }
                    if (asksAgain) {
                        parameters.put("prompt", "login");
                    }
                })));
        OAuth2AuthorizationRequest asked =
                Objects.requireNonNull(resolver.resolve(request, registration.getRegistrationId()));
        return new Redirect(
                asked.getAuthorizationRequestUri(),
                new PendingLogin(
                        Objects.requireNonNull(asked.getState()),
                        Objects.requireNonNull(asked.getAttribute(OidcParameterNames.NONCE)),
                        Objects.requireNonNull(asked.getAttribute(PkceParameterNames.CODE_VERIFIER)),
                        redirectUri,
                        namesResource,
                        asksAgain));
    }

    /** Exchanges the code for tokens, and verifies the ID token. The caller has compared the state. */
    public Tokens finish(PendingLogin pending, String code) {
        return limited(() -> redeemed(pending, code));
    }

    private Tokens redeemed(PendingLogin pending, String code) {
        IdentityProvider provider = provider();
        RestClientAuthorizationCodeTokenResponseClient client = new RestClientAuthorizationCodeTokenResponseClient();
        client.setRestClient(provider.tokenHttp(pending.redirectUri()));
        OidcAuthorizationCodeAuthenticationProvider flow = new OidcAuthorizationCodeAuthenticationProvider(
                client, asked -> new DefaultOidcUser(List.of(), asked.getIdToken()));
        flow.setJwtDecoderFactory(registration -> provider.idTokenDecoder());
        try {
            OAuth2LoginAuthenticationToken login = (OAuth2LoginAuthenticationToken)
                    Objects.requireNonNull(flow.authenticate(new OAuth2LoginAuthenticationToken(
                            provider.registration(), exchange(provider.registration(), pending, code))));
            OidcUser user = (OidcUser) Objects.requireNonNull(login.getPrincipal());
            return new Tokens(
                    Objects.requireNonNull(login.getAccessToken()).getTokenValue(),
                    value(login.getRefreshToken()),
                    user.getIdToken().getTokenValue());
        } catch (OAuth2AuthenticationException failed) {
            throw new ProviderException(
                    "The admin got no valid tokens from the identity provider: " + words(failed.getError()));
        }
    }

    private static OAuth2AuthorizationExchange exchange(ClientRegistration client, PendingLogin pending, String code) {
        return new OAuth2AuthorizationExchange(
                OAuth2AuthorizationRequest.authorizationCode()
                        .clientId(client.getClientId())
                        .authorizationUri(Objects.requireNonNull(
                                client.getProviderDetails().getAuthorizationUri()))
                        .redirectUri(pending.redirectUri())
                        .scopes(client.getScopes())
                        .state(pending.state())
                        .attributes(Map.of(
                                OidcParameterNames.NONCE, pending.nonce(),
                                PkceParameterNames.CODE_VERIFIER, pending.verifier()))
                        .build(),
                OAuth2AuthorizationResponse.success(code)
                        .redirectUri(pending.redirectUri())
                        .state(pending.state())
                        .build());
    }

    /**
     * New tokens, without an ID token; empty if the provider refuses. Requests of one login share the result, because a provider
     * may revoke a refresh token that is used twice.
     *
     * @param login changes with each renewal
     * @throws ProviderException if the provider is unavailable, so that the refresh token may still be good
     */
    public Optional<Tokens> renew(String login, String refreshToken, String adminUrl) {
        return renewals.get(login, () -> {
            try {
                return Optional.of(refreshed(refreshToken, adminUrl));
            } catch (OAuth2AuthorizationException refused) {
                LOG.info("The identity provider has not renewed a login: {}", words(refused.getError()));
                return Optional.empty();
            } catch (ProviderException unavailable) {
                LOG.warn("A login cannot be renewed. {}", unavailable.getMessage());
                throw unavailable;
            }
        });
    }

    private Tokens refreshed(String refreshToken, String adminUrl) {
        IdentityProvider provider = provider();
        RestClientRefreshTokenTokenResponseClient client = new RestClientRefreshTokenTokenResponseClient();
        client.setRestClient(provider.tokenHttp(adminUrl));
        // Spring demands the old access token, but does not send it.
        OAuth2AccessToken old = new OAuth2AccessToken(OAuth2AccessToken.TokenType.BEARER, "old", null, null);
        OAuth2AccessTokenResponse response = client.getTokenResponse(new OAuth2RefreshTokenGrantRequest(
                provider.registration(), old, new OAuth2RefreshToken(refreshToken, null)));
        return new Tokens(response.getAccessToken().getTokenValue(), value(response.getRefreshToken()), null);
    }

    /** Where a browser ends its session at the provider; empty if that has no such page. */
    public Optional<String> logoutUrl(@Nullable String idToken, String returnUrl) {
        return Optional.ofNullable(provider().endSessionUrl())
                .map(url -> UriComponentsBuilder.fromUriString(url)
                        .queryParam("client_id", encoded(settings.clientId()))
                        .queryParam("post_logout_redirect_uri", encoded(returnUrl))
                        .queryParamIfPresent(
                                "id_token_hint", Optional.ofNullable(idToken).map(OidcClient::encoded))
                        .build()
                        .toUriString());
    }

    private static String encoded(String value) {
        return UriUtils.encode(value, "UTF-8");
    }

    private static @Nullable String value(@Nullable OAuth2RefreshToken token) {
        return token == null ? null : token.getTokenValue();
    }

    private static String words(OAuth2Error error) {
        return error.getErrorCode() + (error.getDescription() == null ? "" : " (" + error.getDescription() + ")");
    }
}
