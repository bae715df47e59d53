package io.leveret.node.clients;

import io.leveret.model.Networks;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client-facing protocol and its listener configuration. */
public interface ClientProtocol {
    /**
     * The protocol's name in each kind of output.
     *
     * @param eventName the name in events, which matches RabbitMQ's
     * @param metricLabel the label value in the login metrics
     */
    record DisplayNames(String logName, String listingName, String eventName, String metricLabel) {}

    /** The protocol handler for one socket. Used on the socket's event loop. */
    interface Connection {
        /** Handles the complete frames in the buffer, and leaves an incomplete one in it. */
        void onBytesReceived(ByteBuf in, int newBytes);

        /** Called when the socket becomes writable again. */
        void onWritable();

        /** Reports an unexpected error to the client, and closes the connection. */
        void closeWithInternalError();

        /**
         * Returns the {@link DrainTimeout} for processing already received data after the socket has closed, or 0 if
         * there is none. The buffered bytes are replayed when the connection's {@link ReadingGate} resumes.
         */
        long drainTimeoutNanos(boolean hasBufferedBytes);

        ReadingGate readingGate();

        /** Called once, when the socket is closed and its bytes have been processed or discarded. */
        void onDisconnected();
    }

    DisplayNames names();

    /** Whether the node keeps running if it cannot bind one of this protocol's ports. */
    default boolean isOptional() {
        return false;
    }

    /** Returns the addresses to listen on without TLS. Port 0 selects a free port. */
    List<InetSocketAddress> addresses();

    /** Returns the TLS configuration, or null if there are no TLS listeners. */
    @Nullable
    TlsConfig tls();

    /** Returns the networks that must send a PROXY protocol header, or null if that protocol is disabled. */
    @Nullable
    Networks proxies();

    /** Appends the handlers of a transport above TLS. They delay the connection until the transport is open. */
    default void addHandlers(ChannelPipeline pipeline) {}

    /** Starts a connection, after its PROXY header and TLS handshake. */
    Connection open(Channel socket, SerialExecutor executor, ClientServer server);
}
