package io.leveret.node.clients;

import java.util.Locale;

/**
 * The parts of a cipher suite's name, for listings: {@code TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384} becomes ecdhe_rsa,
 * aes_256_gcm and aead. A TLS 1.3 name has no key exchange, so that is shown as "any".
 */
record CipherSuite(String keyExchange, String cipher, String hash) {
    private static final String PREFIX = "tls_";
    private static final String WITH = "_with_";

    static CipherSuite parse(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        String rest = lower.startsWith(PREFIX) ? lower.substring(PREFIX.length()) : lower;
        int withIndex = rest.indexOf(WITH);
        String keyExchange = withIndex < 0 ? "any" : rest.substring(0, withIndex);
        String suite = withIndex < 0 ? rest : rest.substring(withIndex + WITH.length());
        int lastUnderscore = suite.lastIndexOf('_');
        String cipher = lastUnderscore < 0 ? suite : suite.substring(0, lastUnderscore);
        boolean isAead = cipher.endsWith("_gcm") || cipher.endsWith("_poly1305") || cipher.contains("_ccm");
        return new CipherSuite(keyExchange, cipher, isAead ? "aead" : suite.substring(lastUnderscore + 1));
    }
}
