package io.leveret.node.config;

import io.leveret.model.Values;
import io.leveret.node.broker.auth.BackendSettings;
import io.leveret.node.broker.auth.http.HttpBackend;
import io.leveret.node.broker.auth.http.HttpSettings;
import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.tls.ClientTls;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Reads the settings of the HTTP authentication backend. */
final class HttpBackendVariables {
    private static final String METHOD = "LEVERET_AUTH_HTTP_METHOD";

    /** Maps each {@link ClientTls} option to its environment variable. */
    private static final Map<String, String> TLS_VARIABLES = Map.of(
            "verify", "LEVERET_AUTH_HTTP_TLS_VERIFY",
            "cacertfile", "LEVERET_AUTH_HTTP_CA",
            "certfile", "LEVERET_AUTH_HTTP_TLS_CERTIFICATE",
            "keyfile", "LEVERET_AUTH_HTTP_TLS_KEY",
            "password", "LEVERET_AUTH_HTTP_TLS_PASSWORD",
            "server_name_indication", "LEVERET_AUTH_HTTP_TLS_SERVER_NAME",
            "depth", "LEVERET_AUTH_HTTP_TLS_DEPTH");

    private HttpBackendVariables() {}

    static BackendSettings read(EnvironmentSettings env) {
        String method = env.string(METHOD, "get");
        if (!method.equals("get") && !method.equals("post")) {
            throw new ConfigException(METHOD + ": " + Values.invalid("method", method, "get or post"));
        }
        HttpSettings http = new HttpSettings(
                method.equals("post"),
                address(env, "LEVERET_AUTH_HTTP_USER_URL", "user"),
                address(env, "LEVERET_AUTH_HTTP_VHOST_URL", "vhost"),
                address(env, "LEVERET_AUTH_HTTP_RESOURCE_URL", "resource"),
                address(env, "LEVERET_AUTH_HTTP_TOPIC_URL", "topic"),
                timeout(env, "LEVERET_AUTH_HTTP_CONNECT_TIMEOUT_MILLIS", 3_000),
                timeout(env, "LEVERET_AUTH_HTTP_REQUEST_TIMEOUT_MILLIS", 5_000),
                tls(env),
                TlsSettings.versions(env, "LEVERET_AUTH_HTTP_TLS_VERSIONS"));
        return clock -> new HttpBackend(http, clock);
    }

    private static WebAddress address(EnvironmentSettings env, String variable, String endpoint) {
        try {
            return WebAddress.parse(env.string(variable, "http://localhost:8000/auth/" + endpoint));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(variable + ": " + e.getMessage());
        }
    }

    private static Duration timeout(EnvironmentSettings env, String variable, int fallback) {
        Duration timeout =
                Duration.ofMillis(CappedNumbers.read(env, variable, fallback, 0, CappedNumbers.MAX_TIMEOUT_MILLIS));
        if (timeout.isZero()) {
            throw new ConfigException(variable + ": " + Values.invalid("timeout", "0", "at least 1 millisecond"));
        }
        return timeout;
    }

    private static ClientTls tls(EnvironmentSettings env) {
        Map<String, String> options = new HashMap<>();
        TLS_VARIABLES.forEach((option, variable) -> options.compute(option, (key, previous) -> env.optional(variable)));
        return WebTls.load("auth_http.ssl_options", options);
    }
}
