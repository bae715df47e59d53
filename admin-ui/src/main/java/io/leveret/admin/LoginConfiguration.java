package io.leveret.admin;

import io.leveret.admin.security.LoginSettings;
import io.leveret.admin.sso.OidcClient;
import io.leveret.admin.sso.ProviderSettings;
import io.leveret.admin.sso.SsoSettings;
import io.leveret.model.Values;
import io.leveret.model.settings.InvalidSettingsException;
import io.leveret.model.settings.OAuthProviderSettings;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Configures the login methods from environment variables. */
@Configuration(proxyBeanMethods = false)
class LoginConfiguration {
    private static final String OAUTH_ENABLED = "LEVERET_ADMIN_OAUTH_ENABLED";
    private static final String CLIENT_ID = "LEVERET_ADMIN_OAUTH_CLIENT_ID";
    private static final String PROVIDER_URL = "LEVERET_ADMIN_OAUTH_PROVIDER_URL";
    private static final String METADATA_URL = "LEVERET_ADMIN_OAUTH_METADATA_URL";
    private static final String SSO_ONLY = "LEVERET_ADMIN_OAUTH_DISABLE_BASIC_AUTH";

    @Bean
    LoginSettings loginSettings(Environment environment) {
        UnaryOperator<String> env = name -> environment.getProperty(name, "").strip();
        LoginSettings settings = read(env);
        SsoSettings sso = settings.sso();
        Logger log = LoggerFactory.getLogger(LoginConfiguration.class);
        if (sso == null && flag(env, OAUTH_ENABLED)) {
            log.warn("Single sign-on is off: it needs management.oauth_client_id, and"
                    + " management.oauth_provider_url or auth_oauth2.issuer");
        } else if (sso != null && sso.provider().isUnverified()) {
            log.warn("Single sign-on uses plain HTTP or verify_none, so anyone who can intercept the requests to the"
                    + " identity provider can steal tokens");
        }
        return settings;
    }

    /** Lazy, so that an admin without single sign-on never loads the OIDC libraries. */
    @Bean
    @Lazy
    OidcClient oidcClient(LoginSettings settings, Clock clock) {
        return new OidcClient(Objects.requireNonNull(settings.sso()), clock);
    }

    /** Parses and validates the settings. {@code env} returns an empty string for an unset variable. */
    static LoginSettings read(UnaryOperator<String> env) {
        boolean hasBasicAuth = !flag(env, "LEVERET_ADMIN_DISABLE_BASIC_AUTH");
        // As in RabbitMQ, single sign-on replaces the password form unless both are explicitly enabled.
        boolean replacesForm = env.apply(SSO_ONLY).isEmpty() || flag(env, SSO_ONLY);
        SsoSettings sso = flag(env, OAUTH_ENABLED) ? readSso(env) : null;
        return new LoginSettings(hasBasicAuth, hasBasicAuth && (sso == null || !replacesForm), sso);
    }

    private static @Nullable SsoSettings readSso(UnaryOperator<String> env) {
        try {
            String audience = env.apply("LEVERET_OAUTH2_RESOURCE_SERVER_ID");
            String providerName = env.apply(OAuthProviderSettings.DEFAULT_PROVIDER);
            Map<String, String> servers = OAuthProviderSettings.namesByResourceServer(env);
            if (audience.isEmpty() && servers.size() == 1) {
                audience = servers.keySet().iterator().next();
                providerName = servers.getOrDefault(audience, "");
            }
            OAuthProviderSettings provider = OAuthProviderSettings.find(env, providerName);
            return readSso(env, audience, provider == null ? OAuthProviderSettings.topLevel(env) : provider);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingsException(List.of(String.valueOf(e.getMessage())));
        }
    }

    /** Returns null if a required setting is missing, which disables single sign-on as in RabbitMQ. */
    private static @Nullable SsoSettings readSso(
            UnaryOperator<String> env, String audience, OAuthProviderSettings provider) {
        OAuthProviderSettings withIssuer =
                provider.get("issuer").isEmpty() ? OAuthProviderSettings.topLevel(env) : provider;
        String url = env.apply(PROVIDER_URL).isEmpty()
                ? checkUrl(withIssuer.settingName("issuer"), withIssuer.get("issuer"))
                : checkUrl(PROVIDER_URL, env.apply(PROVIDER_URL));
        if (url.isEmpty() || env.apply(CLIENT_ID).isEmpty()) {
            return null;
        }
        String metadataUrl = checkUrl(METADATA_URL, env.apply(METADATA_URL));
        String discoveryUrl = metadataUrl.isEmpty()
                ? checkUrl(provider.settingName("discovery_endpoint_path"), provider.discoveryUrl(url))
                : metadataUrl;
        String scopes = env.apply("LEVERET_ADMIN_OAUTH_SCOPES");
        if (!scopes.matches("[ -~&&[^\"\\\\]]*")) {
            throw invalid("LEVERET_ADMIN_OAUTH_SCOPES", "scopes", scopes, "words in ASCII, without quotes");
        }
        return new SsoSettings(
                env.apply(CLIENT_ID),
                env.apply("LEVERET_ADMIN_OAUTH_CLIENT_SECRET"),
                List.of((scopes.isEmpty() ? "openid profile" : scopes).split(" +", -1)),
                url,
                metadataUrl,
                audience,
                ProviderSettings.of(discoveryUrl, provider, env));
    }

    private static String checkUrl(String name, String url) {
        if (!url.isEmpty() && !SsoSettings.isUrl(url)) {
            throw invalid(name, "URL", url, "https://host/path");
        }
        return url;
    }

    static boolean flag(UnaryOperator<String> env, String name) {
        String value = env.apply(name);
        if (!value.matches("|true|false")) {
            throw invalid(name, "value", value, "true or false");
        }
        return value.equals("true");
    }

    private static InvalidSettingsException invalid(String name, String kind, String value, String expected) {
        return new InvalidSettingsException(List.of(name + ": " + Values.invalid(kind, value, expected)));
    }
}
