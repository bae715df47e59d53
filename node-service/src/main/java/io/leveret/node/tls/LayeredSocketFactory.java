package io.leveret.node.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Lets a client, such as {@link HttpsURLConnection}, use our TLS settings. It connects a plain socket itself, and passes that here. */
final class LayeredSocketFactory extends SSLSocketFactory {
    @FunctionalInterface
    interface TlsWrapper {
        Socket connect(Socket plain, String host, int port) throws IOException;
    }

    private final TlsWrapper tls;

    LayeredSocketFactory(TlsWrapper tls) {
        this.tls = tls;
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean isClosedWithIt) throws IOException {
        return tls.connect(plain, host, port);
    }

    @Override
    public Socket createSocket() {
        return new Socket();
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        throw unconnected();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        throw unconnected();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        throw unconnected();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        throw unconnected();
    }

    private static IOException unconnected() {
        return new IOException("TLS is only added to a connected socket");
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return new String[0];
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return new String[0];
    }
}
