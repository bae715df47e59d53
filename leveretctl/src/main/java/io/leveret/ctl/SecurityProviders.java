package io.leveret.ctl;

import java.security.Security;

/**
 * Java starts its security providers in turn, until one has the algorithm that is wanted. Those before the one for the
 * signature of requests would take a tenth of a command's time, mostly for elliptic curves.
 */
final class SecurityProviders {
    private static final String PROPERTY_PREFIX = "security.provider.";
    private static final String HMAC_PROVIDER = "SunJCE";

    private SecurityProviders() {}

    /** Moves the provider of HMAC to the second place, behind that of SHA-256. This has no effect after their first use. */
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
