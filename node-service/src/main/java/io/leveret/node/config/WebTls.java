package io.leveret.node.config;

import io.leveret.node.tls.ClientTls;
import java.util.Map;
import javax.net.ssl.SSLException;

/** TLS for the HTTP and OAuth 2 backends. */
final class WebTls {
    private WebTls() {}

    /**
     * Verifies servers by default. It reads the files once, so that a wrong path stops the start and not the first login.
     *
     * @param settingName names the settings in the exception
     */
    static ClientTls loadAndValidate(String settingName, Map<String, String> options) {
        try {
            ClientTls tls = ClientTls.of(options, true);
            if (tls.authorities() != null || tls.certificate() != null) {
                tls.createContext();
            }
            return tls;
        } catch (IllegalArgumentException e) {
            throw new ConfigException(settingName + " " + e.getMessage());
        } catch (SSLException e) {
            throw new ConfigException(settingName + ": " + e.getMessage());
        }
    }
}
