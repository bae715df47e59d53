package io.leveret.node.clients;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.Principal;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** The result of a TLS handshake: the protocol (such as {@code tlsv1.3}), cipher suite and any client certificate. */
public record TlsSession(
        String protocol,
        String keyExchange,
        String cipher,
        String hash,
        @Nullable Peer peer) {

    /**
     * A verified client certificate. The subject is in RFC 4514 format, most specific component first.
     * {@code commonName} holds the subject's common names, comma-separated, and may be empty.
     */
    public record Peer(String subject, String commonName, String issuer, String validity) {
        /** Returns the user name from the certificate, or an empty string if it has none. */
        public String user(TlsConfig.UserNameSource source) {
            return source == TlsConfig.UserNameSource.COMMON_NAME ? commonName : subject;
        }
    }

    /** Returns the socket's session after the handshake, or null if the socket does not use TLS. */
    static @Nullable TlsSession of(Channel socket) {
        SslHandler sslHandler = socket.pipeline().get(SslHandler.class);
        return sslHandler == null ? null : of(sslHandler.engine().getSession());
    }

    static TlsSession of(SSLSession session) {
        CipherSuite suite = CipherSuite.parse(session.getCipherSuite());
        return new TlsSession(
                session.getProtocol().toLowerCase(Locale.ROOT),
                suite.keyExchange(),
                suite.cipher(),
                suite.hash(),
                peer(session));
    }

    private static @Nullable Peer peer(SSLSession session) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate leaf ? peer(leaf) : null;
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    static Peer peer(X509Certificate cert) {
        return new Peer(
                distinguishedName(cert.getSubjectX500Principal()),
                commonName(cert.getSubjectX500Principal()),
                distinguishedName(cert.getIssuerX500Principal()),
                cert.getNotBefore().toInstant() + " - " + cert.getNotAfter().toInstant());
    }

    private static String distinguishedName(X500Principal principal) {
        return principal.getName(X500Principal.RFC2253);
    }

    private static String commonName(Principal principal) {
        List<String> names = new ArrayList<>();
        try {
            for (Rdn rdn : new LdapName(((X500Principal) principal).getName(X500Principal.RFC2253)).getRdns()) {
                if (rdn.getType().equalsIgnoreCase("CN") && rdn.getValue() instanceof String text) {
                    names.add(text);
                }
            }
        } catch (InvalidNameException e) {
            // A malformed name is not a user name.
            return "";
        }
        Collections.sort(names);
        return String.join(",", names);
    }
}
