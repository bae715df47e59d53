package io.leveret.node.config;

import io.leveret.node.tls.ClientTls;
import java.util.Map;
import javax.net.ssl.SSLException;

/** Loads the client TLS settings that the HTTP and OAuth 2 authentication backends use for outgoing requests. */
final class WebTls {
    private WebTls() {}

    /**
     * Creates client TLS settings that verify servers by default. Loads the files eagerly, so that a wrong path fails
     * at startup rather than at the first login. Error messages start with {@code settingName}.
     */
    static ClientTls load(String settingName, Map<String, String> options) {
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
