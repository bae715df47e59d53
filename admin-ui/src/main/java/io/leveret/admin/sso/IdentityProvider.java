package io.leveret.admin.sso;

import com.nimbusds.jose.jwk.JWKSet;
import java.net.URI;
import java.text.ParseException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.security.oauth2.client.oidc.authentication.OidcIdTokenValidator;
import org.springframework.security.oauth2.client.registration.ClientRegistration;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.ClientAuthenticationMethod;
import org.springframework.security.oauth2.core.OAuth2AuthorizationException;
import org.springframework.security.oauth2.core.oidc.OidcScopes;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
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
        String keysUrl,
        @Nullable String logoutUrl,
        RestClient http) {

    static IdentityProvider discover(SsoSettings settings, RestClient http) {
        String url = settings.discoveryUrl();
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
        return new IdentityProvider(
                registration,
                requireUrl(document, "jwks_uri", url),
                document.hasNonNull(logoutField) ? requireUrl(document, logoutField, url) : null,
                http);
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

    /** Whether the provider is Microsoft Entra ID (v2), which rejects logins with a {@code resource} parameter. */
    boolean isEntra() {
        return String.valueOf(registration.getProviderDetails().getIssuerUri()).matches(".*/v2\\.0/?");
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
        NimbusJwtDecoder decoder = NimbusJwtDecoder.withJwkSource((selector, context) -> selector.select(fetchKeys()))
                .jwsAlgorithms(algorithms -> algorithms.addAll(List.of(SignatureAlgorithm.values())))
                .build();
        decoder.setJwtValidator(new OidcIdTokenValidator(registration));
        return decoder;
    }

    private JWKSet fetchKeys() {
        try {
            return JWKSet.parse(get(http, keysUrl));
        } catch (ParseException e) {
            throw new ProviderException(keysUrl + " is not a JWKS: " + e.getMessage());
        }
    }
}
