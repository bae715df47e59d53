package io.leveret.node.tls;

import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;

/**
 * The protocols and cipher suites for all of a node's TLS connections. Every suite has forward secrecy, so recorded
 * traffic cannot be decrypted with a key that is compromised later.
 */
public final class TlsProtocols {
    public static final List<String> VERSIONS = List.of("TLSv1.3", "TLSv1.2");

    private TlsProtocols() {}

    /** Restricts an engine to these protocols and suites. Must be called before the handshake. */
    public static void restrict(SSLEngine engine) {
        engine.setEnabledProtocols(VERSIONS.toArray(String[]::new));
        engine.setEnabledCipherSuites(Arrays.stream(engine.getEnabledCipherSuites())
                .filter(TlsProtocols::hasForwardSecrecy)
                .toArray(String[]::new));
    }

    /** TLS 1.3 suites always have forward secrecy. Their names lack "_WITH_", as do signalling values such as SCSV. */
    private static boolean hasForwardSecrecy(String suite) {
        return suite.startsWith("TLS_ECDHE_") || suite.startsWith("TLS_DHE_") || !suite.contains("_WITH_");
    }
}
