package io.leveret.node.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Layers custom TLS over a plain socket that a client such as {@link HttpsURLConnection} has connected. */
final class LayeredSocketFactory extends SSLSocketFactory {
    @FunctionalInterface
    interface TlsWrapper {
        Socket wrap(Socket plainSocket, String host, int port) throws IOException;
    }

    private final TlsWrapper wrapper;

    LayeredSocketFactory(TlsWrapper wrapper) {
        this.wrapper = wrapper;
    }

    @Override
    public Socket createSocket(Socket plainSocket, String host, int port, boolean autoClose) throws IOException {
        return wrapper.wrap(plainSocket, host, port);
    }

    @Override
    public Socket createSocket() {
        return new Socket();
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        throw notConnectedError();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        throw notConnectedError();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        throw notConnectedError();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        throw notConnectedError();
    }

    private static IOException notConnectedError() {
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
