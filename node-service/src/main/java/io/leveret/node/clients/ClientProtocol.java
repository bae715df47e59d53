package io.leveret.node.clients;

import io.leveret.model.Networks;
import io.leveret.node.runtime.SerialExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A protocol that clients speak, with its listeners. */
public interface ClientProtocol {
    /**
     * What a protocol is called.
     *
     * @param eventName as RabbitMQ writes it there
     * @param metricLabel the label of its login attempts
     */
    record DisplayNames(String logName, String listingName, String eventName, String metricLabel) {}

    /** The protocol's side of one socket. Used on the socket's event loop. */
    interface Connection {
        /** Handles the complete frames in the buffer; an incomplete one stays there. */
        void onBytesReceived(ByteBuf in, int newBytes);

        /** The socket accepts more bytes again. */
        void onWritable();

        /** Tells the client of an unexpected error, and closes. */
        void closeWithInternalError();

        /**
         * The {@link DrainTimeout} with which the connection outlives its socket to process what it has read; 0 if nothing is
         * left. It gets the buffered bytes again when its {@link ReadingGate} resumes.
         */
        long drainTimeoutNanos(boolean hasBufferedBytes);

        ReadingGate readingGate();

        /** The socket is closed, and its bytes are processed or discarded. Called once. */
        void onDisconnected();
    }

    DisplayNames names();

    /** Whether the node goes on without a port of this protocol that it cannot open. */
    default boolean isOptional() {
        return false;
    }

    /** Where to listen without TLS; port 0 takes a free one. */
    List<InetSocketAddress> addresses();

    /** Null without TLS listeners. */
    @Nullable
    TlsConfig tls();

    /** Who must send a header of the PROXY protocol; null if that protocol is off. */
    @Nullable
    Networks proxies();

    /** Appends the handlers of a transport above TLS. They delay the start of the connection until that is open. */
    default void addHandlers(ChannelPipeline pipeline) {}

    /** Begins a connection, after its PROXY header and its TLS handshake. */
    Connection open(Channel socket, SerialExecutor executor, ClientServer server);
}
