package io.leveret.admin.login;

import io.leveret.admin.security.LoginSettings;
import io.leveret.admin.sso.SsoSettings;
import io.leveret.admin.web.api.Api;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.web.bind.annotation.GetMapping;

/** Serves /api/auth, which describes the login methods. Unlike RabbitMQ, it does not expose the client secret. */
@Api
class AuthApi {
    private final LoginSettings settings;

    AuthApi(LoginSettings settings) {
        this.settings = settings;
    }

    @GetMapping("/auth")
    Object auth() {
        SsoSettings sso = settings.sso();
        if (sso == null) {
            return Map.of("oauth_enabled", false, "enable_uaa", false, "uaa_client_id", "", "uaa_location", "");
        }
        Map<String, String> server = new LinkedHashMap<>();
        server.put("id", sso.resourceServerId());
        server.put("oauth_provider_url", sso.providerUrl());
        if (!sso.metadataUrl().isEmpty()) {
            server.put("oauth_metadata_url", sso.metadataUrl());
        }
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("oauth_enabled", true);
        body.put("oauth_resource_servers", Map.of(sso.resourceServerId(), server));
        body.put("oauth_disable_basic_auth", !settings.hasPasswordForm());
        body.put("oauth_client_id", sso.clientId());
        body.put("oauth_scopes", String.join(" ", sso.scopes()));
        return body;
    }
}
