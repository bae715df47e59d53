package io.leveret.node.broker.auth.oauth;

import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.tls.ClientTls;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the tokens of one audience.
 *
 * @param type that of the entries of {@code authorization_details} that count; empty for none
 * @param additionalScopesKey a claim with more scopes; empty for none
 * @param aliases the scopes that others stand for; null if the setting is absent
 * @param usernameClaims tried before {@code sub} and {@code client_id}
 */
public record ResourceServer(
        String id,
        String type,
        String scopePrefix,
        String additionalScopesKey,
        @Nullable Map<String, List<String>> aliases,
        List<String> usernameClaims,
        KeyConfig keys,
        Provider provider) {

    /**
     * @param byId the static keys, which win over published ones
     * @param defaultId for a token without {@code kid}
     * @param algorithms those that are allowed
     */
    public record KeyConfig(
            Map<String, SigningKey> byId, @Nullable String defaultId, Set<String> algorithms) {}

    /**
     * @param issuer loses its query, such as Entra ID's {@code ?appid=}: neither discovery nor a token's {@code iss} has one
     * @param jwks null to find it by discovery, if there is an issuer
     */
    public record Provider(
            @Nullable String issuer, @Nullable WebAddress jwks, ClientTls tls) {
        public Provider {
            issuer = issuer == null ? null : issuer.replaceFirst("\\?.*", "");
        }

        public boolean publishesKeys() {
            return issuer != null || jwks != null;
        }
    }
}
