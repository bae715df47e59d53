package io.leveret.system.capacity;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.impl.DefaultExceptionHandler;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Pause;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import javax.net.SocketFactory;

/** A connection without heartbeats whose socket can be slow, or stall in the middle of a frame. Thread-safe. */
final class ThrottledClient implements AutoCloseable {
    private static final int SLOW_BYTES_PER_MILLI = 8 << 10;
    private static final int STALL_AFTER_BYTES = 200_000;

    /** Applies to reads and writes separately. */
    enum Pace {
        FAST,
        /** About 8 MB per second. */
        SLOW,
        /** Stops after 200 KB until it is resumed, and leaves the socket open. */
        STALLED
    }

    private final Pace pace;
    private final Meter reads = new Meter();
    private final Meter writes = new Meter();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final Socket socket = new ThrottledSocket();
    private final Connection connection;

    ThrottledClient(int port, String vhost, Pace pace) throws IOException, TimeoutException {
        this.pace = pace;
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(port);
        factory.setVirtualHost(vhost);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setRequestedHeartbeat(0);
        factory.setHandshakeTimeout(Cluster.HANDSHAKE_MILLIS);
        factory.setSocketFactory(new SingleSocketFactory());
        factory.setExceptionHandler(new DefaultExceptionHandler() {
            @Override
            protected void log(String message, Throwable cause) {
                // Every client ends by closing its socket, which the library would log.
            }
        });
        connection = factory.newConnection();
    }

    Connection connection() {
        return connection;
    }

    /** Whether it has sent as much as a stalled client does. */
    boolean isUploading() {
        return writes.bytes >= STALL_AFTER_BYTES;
    }

    void resume() {
        resumed.complete(null);
    }

    boolean isClosed() {
        return socket.isClosed();
    }

    /** Closes the socket without a handshake, which a stalled connection could not complete. */
    @Override
    public void close() throws IOException {
        socket.close();
        resume();
    }

    /** Counts and throttles the bytes of one direction. */
    private final class Meter {
        private volatile long bytes;

        synchronized void add(int count) {
            long before = bytes;
            bytes = before + count;
            if (pace == Pace.SLOW) {
                Pause.millis(bytes / SLOW_BYTES_PER_MILLI - before / SLOW_BYTES_PER_MILLI);
            } else if (pace == Pace.STALLED && bytes >= STALL_AFTER_BYTES) {
                resumed.join();
            }
        }
    }

    /** The library buffers both streams, so it only transfers arrays. */
    private final class ThrottledSocket extends Socket {
        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    int count = in.read(into, offset, length);
                    reads.add(Math.max(0, count));
                    return count;
                }
            };
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] from, int offset, int length) throws IOException {
                    out.write(from, offset, length);
                    writes.add(length);
                }
            };
        }
    }

    private final class SingleSocketFactory extends SocketFactory {
        @Override
        public Socket createSocket() {
            return socket;
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException("the library connects the socket");
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
            return createSocket(host, port);
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            return createSocket("", port);
        }

        @Override
        public Socket createSocket(InetAddress address, int port, InetAddress localAddress, int localPort) {
            return createSocket("", port);
        }
    }
}
