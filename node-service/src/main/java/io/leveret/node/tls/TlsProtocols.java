package io.leveret.node.tls;

import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;

/**
 * The protocols and cipher suites of all TLS connections of a node. Every suite has forward secrecy: who records a
 * connection, and gets the key of the certificate later, cannot read it.
 */
public final class TlsProtocols {
    /** The versions that a node can speak. */
    public static final List<String> VERSIONS = List.of("TLSv1.3", "TLSv1.2");

    private TlsProtocols() {}

    /** Lets an engine offer and accept only these, before its handshake. */
    public static void restrict(SSLEngine engine) {
        engine.setEnabledProtocols(VERSIONS.toArray(String[]::new));
        engine.setEnabledCipherSuites(Arrays.stream(engine.getEnabledCipherSuites())
                .filter(TlsProtocols::hasForwardSecrecy)
                .toArray(String[]::new));
    }

    /** The suites of TLS 1.3 always have it, and name no key exchange. Signals, such as SCSV, are no suites. */
    private static boolean hasForwardSecrecy(String suite) {
        return suite.startsWith("TLS_ECDHE_") || suite.startsWith("TLS_DHE_") || !suite.contains("_WITH_");
    }
}
