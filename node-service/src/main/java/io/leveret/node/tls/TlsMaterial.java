package io.leveret.node.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateEncodingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * The certificates and keys of this node, as they were loaded last. Any thread.
 *
 * <p>The SSL bundles are reloaded when their files change; new connections use the new certificates then. Files that
 * cannot be read change nothing: the certificates before them stay in use.
 */
public final class TlsMaterial {
    private static final Logger LOG = LoggerFactory.getLogger(TlsMaterial.class);

    private final SslBundles bundles;
    private final boolean hasAuthorities;
    private final X509ExtendedKeyManager keys = new ReloadableKeyManager(() -> state().keys);
    private final X509ExtendedTrustManager authorities = new ReloadableTrustManager(() -> {
        X509ExtendedTrustManager latest = state().authorities;
        if (latest == null) {
            throw new IllegalStateException("no CA certificates are configured");
        }
        return latest;
    });
    private volatile State current;

    private record State(
            SSLContext context,
            X509ExtendedKeyManager keys,
            @Nullable X509ExtendedTrustManager authorities) {}

    /**
     * @param bundles has the bundles that {@link TlsFiles#bundles} describes
     * @param hasAuthorities whether there is a bundle with authorities
     * @throws IllegalStateException when the files cannot be used
     */
    public TlsMaterial(SslBundles bundles, boolean hasAuthorities) {
        this.bundles = bundles;
        this.hasAuthorities = hasAuthorities;
        this.current = load(bundles, hasAuthorities);
        bundles.addBundleUpdateHandler(TlsFiles.KEY_BUNDLE, this::reload);
        if (hasAuthorities) {
            bundles.addBundleUpdateHandler(TlsFiles.AUTHORITIES_BUNDLE, this::reload);
        }
    }

    private void reload(SslBundle changed) {
        current = load(bundles, hasAuthorities);
        LOG.info("the TLS certificates were reloaded; new connections use them");
    }

    private static State load(SslBundles bundles, boolean hasAuthorities) {
        try {
            KeyManager[] keys =
                    bundles.getBundle(TlsFiles.KEY_BUNDLE).getManagers().getKeyManagers();
            TrustManager[] trust = hasAuthorities
                    ? bundles.getBundle(TlsFiles.AUTHORITIES_BUNDLE)
                            .getManagers()
                            .getTrustManagers()
                    : new TrustManager[0];
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, hasAuthorities ? trust : null, null);
            return new State(
                    context,
                    Arrays.stream(keys)
                            .filter(X509ExtendedKeyManager.class::isInstance)
                            .map(X509ExtendedKeyManager.class::cast)
                            .findFirst()
                            .orElseThrow(() -> new IllegalStateException("no private key is configured")),
                    Arrays.stream(trust)
                            .filter(X509ExtendedTrustManager.class::isInstance)
                            .map(X509ExtendedTrustManager.class::cast)
                            .findFirst()
                            .orElse(null));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot load the TLS certificates: " + e.getMessage(), e);
        }
    }

    private State state() {
        return current;
    }

    /** The context that was loaded last: for one new connection, not to be kept. */
    public SSLContext context() {
        return current.context;
    }

    /** May be kept: it always uses the keys that were loaded last. */
    public X509ExtendedKeyManager keys() {
        return keys;
    }

    /** The certificates that this node may show now, in DER, without their chains. */
    public List<byte[]> certificates() {
        X509ExtendedKeyManager latest = state().keys;
        List<byte[]> all = new ArrayList<>();
        for (String type : List.of("RSA", "RSASSA-PSS", "EC", "EdDSA")) {
            for (String alias : Objects.requireNonNullElse(latest.getServerAliases(type, null), new String[0])) {
                try {
                    all.add(latest.getCertificateChain(alias)[0].getEncoded());
                } catch (CertificateEncodingException e) {
                    throw new IllegalStateException("a certificate that was loaded cannot be encoded", e);
                }
            }
        }
        return all;
    }

    /** May be kept: it always uses the authorities that were loaded last. */
    public X509ExtendedTrustManager authorities() {
        return authorities;
    }
}
