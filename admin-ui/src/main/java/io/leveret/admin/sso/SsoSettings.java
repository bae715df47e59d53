package io.leveret.admin.sso;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/**
 * The OpenID Connect client settings. Unset values are empty.
 *
 * @param resourceServerId the audience that the nodes expect
 */
public record SsoSettings(
        String clientId,
        String clientSecret,
        List<String> scopes,
        String providerUrl,
        String metadataUrl,
        String resourceServerId,
        ProviderSettings provider) {

    /** Whether the text is an absolute HTTP or HTTPS URL. */
    public static boolean isUrl(String text) {
        try {
            URI url = new URI(text);
            return url.getHost() != null && text.matches("https?://[!-~]+");
        } catch (URISyntaxException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return "SsoSettings[" + clientId + " at " + providerUrl + "]";
    }
}
