package io.leveret.admin.sso;

import io.leveret.model.server.RequestCoalescer;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
 * Implements the authorization code flow with PKCE, token renewal and logout. It has no per-login state, so each step
 * may run on a different admin instance. Connects lazily, and throws {@link ProviderException}. Thread-safe.
 */
public final class OidcClient {
    private static final Logger LOG = LoggerFactory.getLogger(OidcClient.class);

    /** How long the discovery document is cached. Kept short, so that a provider outage is noticed at login. */
    private static final Duration DISCOVERY_TTL = Duration.ofSeconds(15);

    /** How long renewed tokens are cached, for requests that the browser sent before it got the new cookie. */
    private static final Duration RENEWAL_TTL = Duration.ofSeconds(30);

    /** How long a failure is cached, counted from the end of the call because a timeout may take longer than this. */
    private static final Duration FAILURE_TTL = Duration.ofSeconds(5);

    private static final int MAX_COALESCED_KEYS = 500;

    /** Limits unauthenticated requests that wait for the provider, so that they cannot use up all server threads. */
    private static final int MAX_CONCURRENT_LOGINS = 20;

    private final Semaphore loginPermits = new Semaphore(MAX_CONCURRENT_LOGINS);
    private final SsoSettings settings;
    private final Supplier<RestClient> http;
    private final RequestCoalescer<String, IdentityProvider> discoveries;
    private final RequestCoalescer<String, Optional<Tokens>> renewals;

    /** The URL to redirect the browser to, and the state against which the callback is validated. */
    public record Redirect(String url, PendingLogin pending) {}

    public OidcClient(SsoSettings settings, Clock clock) {
        this.settings = settings;
        this.http = SingletonSupplier.of(() -> ProviderHttp.client(settings.provider()))::obtain;
        this.discoveries = createCoalescer(DISCOVERY_TTL, clock);
        this.renewals = createCoalescer(RENEWAL_TTL, clock);
    }

    private static <T> RequestCoalescer<String, T> createCoalescer(Duration ttl, Clock clock) {
        return new RequestCoalescer<>(
                (response, elapsed) -> response == null ? FAILURE_TTL : ttl.minus(elapsed),
                MAX_COALESCED_KEYS,
                () -> TimeUnit.MILLISECONDS.toNanos(clock.millis()));
    }

    private static <T> T coalesce(RequestCoalescer<String, T> coalescer, String key, Supplier<T> call) {
        try {
            return coalescer
                    .get(key, () -> CompletableFuture.supplyAsync(call, Runnable::run))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private IdentityProvider provider() {
        return coalesce(discoveries, "", () -> IdentityProvider.discover(settings, http.get()));
    }

    private <T> T withLoginPermit(Supplier<T> step) {
        if (!loginPermits.tryAcquire()) {
            throw ProviderHttp.unavailable(MAX_CONCURRENT_LOGINS + " logins are waiting for it already");
        }
        try {
            return step.get();
        } finally {
            loginPermits.release();
        }
    }

    /**
     * Starts a login. Like RabbitMQ's UI, it sends the resource server id as {@code audience} and {@code resource}.
     *
     * @param hasResource false if the provider has rejected the {@code resource} parameter
     * @param forcePrompt whether the provider must prompt for credentials even if it has a session
     */
    public Redirect startLogin(HttpServletRequest request, String callback, boolean hasResource, boolean forcePrompt) {
        IdentityProvider provider = withLoginPermit(this::provider);
        ClientRegistration registration = provider.registration();
        boolean sendResource = hasResource && !provider.isEntraV2();
        DefaultOAuth2AuthorizationRequestResolver resolver =
                new DefaultOAuth2AuthorizationRequestResolver(id -> registration, "/login");
        resolver.setAuthorizationRequestCustomizer(OAuth2AuthorizationRequestCustomizers.withPkce()
                .andThen(builder -> builder.redirectUri(callback).additionalParameters(parameters -> {
                    if (!settings.resourceServerId().isEmpty()) {
                        (sendResource ? List.of("audience", "resource") : List.of("audience"))
                                .forEach(name -> parameters.put(name, settings.resourceServerId()));
                    }
                    if (forcePrompt) {
                        parameters.put("prompt", "login");
                    }
                })));
        OAuth2AuthorizationRequest authRequest =
                Objects.requireNonNull(resolver.resolve(request, registration.getRegistrationId()));
        return new Redirect(
                authRequest.getAuthorizationRequestUri(),
                new PendingLogin(
                        Objects.requireNonNull(authRequest.getState()),
                        Objects.requireNonNull(authRequest.getAttribute(OidcParameterNames.NONCE)),
                        Objects.requireNonNull(authRequest.getAttribute(PkceParameterNames.CODE_VERIFIER)),
                        callback,
                        sendResource,
                        forcePrompt));
    }

    /** Exchanges the code for tokens, and verifies the ID token. The caller must have checked the state parameter. */
    public Tokens finishLogin(PendingLogin pending, String code) {
        return withLoginPermit(() -> redeemCode(pending, code));
    }

    private Tokens redeemCode(PendingLogin pending, String code) {
        IdentityProvider provider = provider();
        RestClientAuthorizationCodeTokenResponseClient client = new RestClientAuthorizationCodeTokenResponseClient();
        client.setRestClient(provider.tokenClient(pending.redirectUri()));
        OidcAuthorizationCodeAuthenticationProvider flow = new OidcAuthorizationCodeAuthenticationProvider(
                client, userRequest -> new DefaultOidcUser(List.of(), userRequest.getIdToken()));
        flow.setJwtDecoderFactory(registration -> provider.idTokenDecoder());
        try {
            OAuth2LoginAuthenticationToken login = (OAuth2LoginAuthenticationToken)
                    Objects.requireNonNull(flow.authenticate(new OAuth2LoginAuthenticationToken(
                            provider.registration(), exchange(provider.registration(), pending, code))));
            OidcUser user = (OidcUser) Objects.requireNonNull(login.getPrincipal());
            return new Tokens(
                    Objects.requireNonNull(login.getAccessToken()).getTokenValue(),
                    tokenValue(login.getRefreshToken()),
                    user.getIdToken().getTokenValue());
        } catch (OAuth2AuthenticationException e) {
            throw new ProviderException(
                    "The admin got no valid tokens from the identity provider: " + describe(e.getError()));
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
     * Returns new tokens without an ID token, or empty if the provider refuses. Requests for the same login share one
     * result, because a provider may revoke a refresh token that is used twice.
     *
     * @param loginKey identifies the login; must change with each renewal
     * @throws ProviderException if the provider is unavailable, in which case the refresh token may still be valid
     */
    public Optional<Tokens> renew(String loginKey, String refreshToken, String adminUrl) {
        return coalesce(renewals, loginKey, () -> {
            try {
                return Optional.of(refreshTokens(refreshToken, adminUrl));
            } catch (OAuth2AuthorizationException e) {
                LOG.info("The identity provider has not renewed a login: {}", describe(e.getError()));
                return Optional.empty();
            } catch (ProviderException e) {
                LOG.warn("A login cannot be renewed. {}", e.getMessage());
                throw e;
            }
        });
    }

    private Tokens refreshTokens(String refreshToken, String adminUrl) {
        IdentityProvider provider = provider();
        RestClientRefreshTokenTokenResponseClient client = new RestClientRefreshTokenTokenResponseClient();
        client.setRestClient(provider.tokenClient(adminUrl));
        // Spring requires the old access token, but does not send it.
        OAuth2AccessToken dummyToken = new OAuth2AccessToken(OAuth2AccessToken.TokenType.BEARER, "old", null, null);
        OAuth2AccessTokenResponse response = client.getTokenResponse(new OAuth2RefreshTokenGrantRequest(
                provider.registration(), dummyToken, new OAuth2RefreshToken(refreshToken, null)));
        return new Tokens(response.getAccessToken().getTokenValue(), tokenValue(response.getRefreshToken()), null);
    }

    /** Returns the provider's logout URL, or empty if it has none. */
    public Optional<String> logoutUrl(@Nullable String idToken, String returnUrl) {
        return Optional.ofNullable(provider().logoutUrl())
                .map(url -> UriComponentsBuilder.fromUriString(url)
                        .queryParam("client_id", urlEncode(settings.clientId()))
                        .queryParam("post_logout_redirect_uri", urlEncode(returnUrl))
                        .queryParamIfPresent(
                                "id_token_hint", Optional.ofNullable(idToken).map(OidcClient::urlEncode))
                        .build()
                        .toUriString());
    }

    private static String urlEncode(String value) {
        return UriUtils.encode(value, "UTF-8");
    }

    private static @Nullable String tokenValue(@Nullable OAuth2RefreshToken token) {
        return token == null ? null : token.getTokenValue();
    }

    private static String describe(OAuth2Error error) {
        return error.getErrorCode() + (error.getDescription() == null ? "" : " (" + error.getDescription() + ")");
    }
}
