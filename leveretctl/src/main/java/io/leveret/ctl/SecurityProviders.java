package io.leveret.ctl;

import java.security.Security;

/**
 * Java starts its security providers in turn, until one has the algorithm that is wanted. Those before the one for the
 * signature of requests would take a tenth of a command's time, mostly for elliptic curves.
 */
final class SecurityProviders {
    private static final String KEY = "security.provider.";
    private static final String HMAC = "SunJCE";

    private SecurityProviders() {}

    /** Moves the provider of HMAC to the second place, behind that of SHA-256. This has no effect after their first use. */
    static void preferHmac() {
        for (int place = 3; Security.getProperty(KEY + place) != null; place++) {
            if (HMAC.equals(Security.getProperty(KEY + place))) {
                for (int later = place; later > 2; later--) {
                    Security.setProperty(KEY + later, Security.getProperty(KEY + (later - 1)));
                }
                Security.setProperty(KEY + 2, HMAC);
            }
        }
    }
}
