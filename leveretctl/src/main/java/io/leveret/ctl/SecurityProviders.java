package io.leveret.ctl;

import java.security.Security;

/**
 * Reorders the security providers for faster startup. Java initialises them in order until one supports the algorithm,
 * and those ahead of the HMAC provider would take a tenth of a command's run time, mostly for elliptic curves.
 */
final class SecurityProviders {
    private static final String PROPERTY_PREFIX = "security.provider.";
    private static final String HMAC_PROVIDER = "SunJCE";

    private SecurityProviders() {}

    /** Moves SunJCE (HMAC) to second place, after SUN (SHA-256). Must be called before any provider is used. */
    static void preferHmac() {
        for (int position = 3; Security.getProperty(PROPERTY_PREFIX + position) != null; position++) {
            if (HMAC_PROVIDER.equals(Security.getProperty(PROPERTY_PREFIX + position))) {
                for (int i = position; i > 2; i--) {
                    Security.setProperty(PROPERTY_PREFIX + i, Security.getProperty(PROPERTY_PREFIX + (i - 1)));
                }
                Security.setProperty(PROPERTY_PREFIX + 2, HMAC_PROVIDER);
            }
        }
    }
}
