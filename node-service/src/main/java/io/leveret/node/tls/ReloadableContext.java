package io.leveret.node.tls;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** Delegates to the most recently loaded context, for libraries that hold on to the context they were given. */
final class ReloadableContext extends SSLContextSpi {
    private final Supplier<SSLContext> delegate;

    private ReloadableContext(Supplier<SSLContext> delegate) {
        this.delegate = delegate;
    }

    static SSLContext of(Supplier<SSLContext> delegate) {
        SSLContext initial = delegate.get();
        return new SSLContext(new ReloadableContext(delegate), initial.getProvider(), initial.getProtocol()) {};
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
            throws KeyManagementException {
        throw new KeyManagementException("this context follows the TLS files");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return delegate.get().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return delegate.get().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return delegate.get().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return delegate.get().createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return delegate.get().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return delegate.get().getClientSessionContext();
    }
}
