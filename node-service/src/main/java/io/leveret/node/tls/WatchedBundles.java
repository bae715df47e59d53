package io.leveret.node.tls;

import io.leveret.model.server.PemKey;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Reads the files for TLS, and again when they change. A small Spring context does that, and owns the watching thread. */
public final class WatchedBundles implements AutoCloseable {
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final TlsMaterial material;

    /** @throws RuntimeException when the files cannot be used */
    public WatchedBundles(TlsFiles files) {
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("tls", files.bundles()));
        PemKey key = files.pemKey();
        if (key != null) {
            context.addProtocolResolver(key);
        }
        context.register(SslAutoConfiguration.class);
        context.refresh();
        material = new TlsMaterial(context.getBean(SslBundles.class), files.authorities() != null);
    }

    /** Always has what was read last. */
    public TlsMaterial material() {
        return material;
    }

    @Override
    public void close() {
        context.close();
    }
}
