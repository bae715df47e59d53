package io.leveret.admin;

import io.leveret.admin.security.LoginSettings;
import io.leveret.admin.sso.OidcClient;
import io.leveret.admin.sso.SsoSettings;
import io.leveret.model.Values;
import io.leveret.model.settings.InvalidSettingsException;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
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
    private static final String SSO_ONLY = "LEVERET_ADMIN_OAUTH_DISABLE_BASIC_AUTH";

    @Bean
    LoginSettings loginSettings(Environment environment) {
        UnaryOperator<String> env = name -> environment.getProperty(name, "").strip();
        LoginSettings settings = read(env);
        if (settings.sso() == null && flag(env, OAUTH_ENABLED)) {
            LoggerFactory.getLogger(LoginConfiguration.class)
                    .warn("Single sign-on is off: it needs management.oauth_client_id, and"
                            + " management.oauth_provider_url or auth_oauth2.issuer");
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

    /** Returns null if a required setting is missing, which disables single sign-on as in RabbitMQ. */
    private static @Nullable SsoSettings readSso(UnaryOperator<String> env) {
        String provider = readUrl(env, env.apply(PROVIDER_URL).isEmpty() ? "LEVERET_OAUTH2_ISSUER" : PROVIDER_URL);
        if (provider.isEmpty() || env.apply(CLIENT_ID).isEmpty()) {
            return null;
        }
        String scopes = env.apply("LEVERET_ADMIN_OAUTH_SCOPES");
        if (!scopes.matches("[ -~&&[^\"\\\\]]*")) {
            throw invalid("LEVERET_ADMIN_OAUTH_SCOPES", "scopes", scopes, "words in ASCII, without quotes");
        }
        return new SsoSettings(
                env.apply(CLIENT_ID),
                env.apply("LEVERET_ADMIN_OAUTH_CLIENT_SECRET"),
                List.of((scopes.isEmpty() ? "openid profile" : scopes).split(" +", -1)),
                provider,
                readUrl(env, "LEVERET_ADMIN_OAUTH_METADATA_URL"),
                env.apply("LEVERET_OAUTH2_RESOURCE_SERVER_ID"),
                env.apply("LEVERET_OAUTH2_CA"));
    }

    private static String readUrl(UnaryOperator<String> env, String name) {
        String url = env.apply(name);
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
