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

/** Passes each call to the context that was loaded last, for libraries that keep the context they were given. */
final class ReloadableContext extends SSLContextSpi {
    private final Supplier<SSLContext> latest;

    private ReloadableContext(Supplier<SSLContext> latest) {
        this.latest = latest;
    }

    static SSLContext of(Supplier<SSLContext> latest) {
        SSLContext first = latest.get();
        return new SSLContext(new ReloadableContext(latest), first.getProvider(), first.getProtocol()) {};
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
            throws KeyManagementException {
        throw new KeyManagementException("this context follows the TLS files");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return latest.get().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return latest.get().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return latest.get().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return latest.get().createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return latest.get().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return latest.get().getClientSessionContext();
    }
}
