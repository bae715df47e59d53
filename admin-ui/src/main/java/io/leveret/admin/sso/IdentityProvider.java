package io.leveret.admin.sso;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import java.net.URI;
import java.text.ParseException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.security.oauth2.client.oidc.authentication.OidcIdTokenValidator;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.ClientAuthenticationMethod;
import org.springframework.security.oauth2.core.OAuth2AuthorizationException;
import org.springframework.security.oauth2.core.oidc.OidcScopes;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An identity provider, as described by its discovery document. Spring's own discovery supports neither a custom CA nor
 * a custom URL. {@code logoutUrl} is null if the provider has no logout endpoint.
 */
record IdentityProvider(
        ClientRegistration registration,
        List<String> keysUrls,
        @Nullable String logoutUrl,
        RestClient http) {

    static IdentityProvider discover(SsoSettings settings, RestClient http) {
        String url = settings.provider().discoveryUrl();
        JsonNode document;
        try {
            document = JsonMapper.shared().readTree(get(http, url));
        } catch (JacksonException e) {
            throw new ProviderException(url + " is not a discovery document. Check management.oauth_provider_url.");
        }
        Set<String> scopes = new LinkedHashSet<>(List.of(OidcScopes.OPENID));
        scopes.addAll(settings.scopes());
        ClientRegistration registration = ClientRegistration.withRegistrationId("sso")
                .clientId(settings.clientId())
                .clientSecret(settings.clientSecret())
                .clientAuthenticationMethod(
                        authMethod(settings, document.path("token_endpoint_auth_methods_supported")))
                .authorizationGrantType(AuthorizationGrantType.AUTHORIZATION_CODE)
                // A placeholder. The real URI depends on the request's host, and is set for each login.
                .redirectUri("{baseUrl}")
                .scope(scopes)
                .issuerUri(requireUrl(document, "issuer", url))
                .authorizationUri(requireUrl(document, "authorization_endpoint", url))
                .tokenUri(requireUrl(document, "token_endpoint", url))
                .build();
        String logoutField = "end_session_endpoint";
        String logoutUrl = document.hasNonNull(logoutField)
                ? requireUrl(document, logoutField, url)
                : settings.provider().logoutUrl();
        return new IdentityProvider(
                registration, keysUrls(settings.provider(), document), logoutUrl.isEmpty() ? null : logoutUrl, http);
    }

    /** Returns the discovered JWKS URL and the configured one. Discovery over HTTPS must not lead to plain HTTP. */
    private static List<String> keysUrls(ProviderSettings provider, JsonNode document) {
        String discovered = document.path("jwks_uri").asString("");
        boolean isDowngrade = provider.discoveryUrl().startsWith("https:") && discovered.startsWith("http:");
        List<String> urls = Stream.of(isDowngrade ? "" : discovered, provider.keysUrl())
                .filter(SsoSettings::isUrl)
                .distinct()
                .toList();
        if (urls.isEmpty()) {
            throw new ProviderException("The discovery document " + provider.discoveryUrl() + " has no valid jwks_uri"
                    + (isDowngrade ? " with HTTPS" : "") + ". Set auth_oauth2.jwks_url.");
        }
        return urls;
    }

    /** Prefers sending the secret in the form body, as clients registered for RabbitMQ's UI are set up that way. */
    private static ClientAuthenticationMethod authMethod(SsoSettings settings, JsonNode supported) {
        if (settings.clientSecret().isEmpty()) {
            return ClientAuthenticationMethod.NONE;
        }
        return supported.isEmpty() || supported.toString().contains("client_secret_post")
                ? ClientAuthenticationMethod.CLIENT_SECRET_POST
                : ClientAuthenticationMethod.CLIENT_SECRET_BASIC;
    }

    private static String requireUrl(JsonNode document, String field, String source) {
        String url = document.path(field).asString("");
        if (!SsoSettings.isUrl(url)) {
            throw new ProviderException("The discovery document " + source + " has no valid " + field + ".");
        }
        return url;
    }

    private static String get(RestClient http, String url) {
        try {
            return Objects.requireNonNullElse(
                    http.get().uri(URI.create(url)).retrieve().body(String.class), "");
        } catch (RestClientException | OAuth2AuthorizationException e) {
            throw new ProviderException("The identity provider refused to serve " + url + ": " + e.getMessage());
        }
    }

    /** Whether this is the v2.0 endpoint of Microsoft Entra ID, which rejects a {@code resource} parameter. */
    boolean isEntraV2() {
        return issuer().matches(".*/v2\\.0/?");
    }

    private boolean isEntra() {
        return isEntraV2() || issuer().matches("https://sts\\.(windows\\.net|chinacloudapi\\.cn)/.*");
    }

    private String issuer() {
        return String.valueOf(registration.getProviderDetails().getIssuerUri());
    }

    /**
     * Returns the HTTP client for the token endpoint. Entra ID requires an Origin header from a public client that is
     * registered as a single-page application, as for RabbitMQ's UI. The header is derived from {@code adminUrl}. Other
     * providers do not get it, because they would check it against a possibly empty allow list.
     */
    RestClient tokenClient(String adminUrl) {
        boolean isPublic = registration.getClientAuthenticationMethod().equals(ClientAuthenticationMethod.NONE);
        return isPublic && isEntra()
                ? http.mutate()
                        .defaultHeader(HttpHeaders.ORIGIN, adminUrl.replaceFirst("(//[^/]*).*", "$1"))
                        .build()
                : http;
    }

    /** Returns an ID token decoder. It does not cache keys, as logins are rare and rotated keys must work. */
    JwtDecoder idTokenDecoder() {
        NimbusJwtDecoder decoder =
                new NimbusJwtDecoder(new IdTokenProcessor((selector, context) -> findKeys(selector)));
        decoder.setJwtValidator(new OidcIdTokenValidator(registration));
        return decoder;
    }

    private List<JWK> findKeys(JWKSelector selector) {
        for (String url : keysUrls) {
            List<JWK> keys = selector.select(fetchKeys(url));
            if (!keys.isEmpty()) {
                return keys;
            }
        }
        return List.of();
    }

    private JWKSet fetchKeys(String keysUrl) {
        try {
            return JWKSet.parse(get(http, keysUrl));
        } catch (ParseException e) {
            throw new ProviderException(keysUrl + " is not a JWKS: " + e.getMessage());
        }
    }
}
