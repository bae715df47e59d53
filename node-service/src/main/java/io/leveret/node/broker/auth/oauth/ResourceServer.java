package io.leveret.node.broker.auth.oauth;

import io.leveret.node.broker.auth.httpclient.WebAddress;
import io.leveret.node.tls.ClientTls;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one OAuth 2 resource server, which apply to the tokens that name it as their audience.
 *
 * @param type the type of the {@code authorization_details} entries to use; empty for none
 * @param additionalScopesKey the name of a claim with additional scopes; empty for none
 * @param aliases maps each alias to its scopes; null if the setting is absent
 * @param usernameClaims the claims to try before {@code sub} and {@code client_id}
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
     * @param byId the static keys, which take precedence over published ones
     * @param defaultId the key id for a token without {@code kid}
     * @param algorithms the allowed signature algorithms
     */
    public record KeyConfig(
            Map<String, SigningKey> byId, @Nullable String defaultId, Set<String> algorithms) {}

    /**
     * @param issuer the issuer URL. Its query, such as Entra ID's {@code ?appid=}, is removed, because neither
     *     discovery nor a token's {@code iss} has one.
     * @param otherIssuers further values of {@code iss} to accept
     * @param discovery the URL of the discovery document, if there is one
     * @param jwks the JWKS URL; null to discover it
     */
    public record Provider(
            @Nullable String issuer,
            Set<String> otherIssuers,
            @Nullable WebAddress discovery,
            @Nullable WebAddress jwks,
            ClientTls tls) {
        public Provider {
            issuer = issuer == null ? null : issuer.replaceFirst("\\?.*", "");
        }

        public boolean publishesKeys() {
            return discovery != null || jwks != null;
        }

        public static boolean isHttps(WebAddress address) {
            return address.toString().startsWith("https:");
        }
    }
}
