package io.leveret.admin.sso;

import io.leveret.model.settings.OAuthProviderSettings;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Where the admin finds the identity provider, and how it verifies it. Unset values are empty.
 *
 * @param keysUrl the nodes' JWKS, which may have keys that the discovered one lacks, such as Entra ID's custom keys
 * @param logoutUrl the logout endpoint, for a provider whose discovery document has none
 * @param caFile a PEM file with CA certificates; empty for Java's trust store
 */
public record ProviderSettings(String discoveryUrl, String keysUrl, String logoutUrl, String caFile, Trust trust) {

    /** The server certificates that the admin accepts. */
    public enum Trust {
        CA_FILE,
        CA_FILE_AND_JAVA,
        ANY
    }

    /**
     * Derives the settings from those of the nodes. Their TLS settings are meant for the hosts that they contact, so at
     * any other host the admin always verifies the certificate, and also trusts public CAs, as a browser would.
     *
     * @param env returns a variable's value, or an empty string
     */
    public static ProviderSettings of(String discoveryUrl, OAuthProviderSettings provider, UnaryOperator<String> env) {
        OAuthProviderSettings topLevel = OAuthProviderSettings.topLevel(env);
        String keysUrl = provider.get("jwks_uri");
        String logoutUrl = provider.get("end_session_endpoint");
        List<String> nodeHosts = Stream.of(provider.get("issuer"), keysUrl)
                .filter(url -> !url.isEmpty())
                .map(ProviderSettings::host)
                .toList();
        boolean isNodeHost = nodeHosts.contains(host(discoveryUrl));
        Trust trust = isNodeHost && provider.get("https.verify").equals("verify_none") ? Trust.ANY : Trust.CA_FILE;
        boolean isKeysUrlSafe = keysUrl.startsWith("https:") || OAuthProviderSettings.allowsHttp(env, keysUrl);
        return new ProviderSettings(
                discoveryUrl,
                SsoSettings.isUrl(keysUrl) && isKeysUrlSafe ? keysUrl : "",
                SsoSettings.isUrl(logoutUrl) ? logoutUrl : "",
                provider.values().getOrDefault("https.cacertfile", topLevel.get("https.cacertfile")),
                nodeHosts.isEmpty() || isNodeHost ? trust : Trust.CA_FILE_AND_JAVA);
    }

    private static String host(String url) {
        return url.replaceFirst("^\\w+://([^/?]*).*", "$1");
    }

    /** Whether nothing proves that the responses come from the provider. */
    public boolean isUnverified() {
        return trust == Trust.ANY || !discoveryUrl.startsWith("https:");
    }
}
