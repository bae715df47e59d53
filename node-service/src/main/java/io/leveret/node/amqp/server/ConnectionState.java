package io.leveret.node.amqp.server;

/** The states of a {@link ConnectionHandler}, in the order in which a connection may have them. */
enum ConnectionState {
    /** The client has to send the protocol header, within {@link ConnectionHandler#HANDSHAKE_TIMEOUT_SECONDS}. */
    HEADER,
    /** See {@link Handshake}. This counts into the time for the header. */
    HANDSHAKE,
    /** Channels may be open. The {@code ReadingGate} bounds how much is read. */
    RUNNING,
    /** The client has sent connection.close. Its earlier commands complete, and its exclusive queues are deleted. */
    CLIENT_CLOSING,
    /**
     * The client has close-ok, and should close the socket within {@link ConnectionHandler#CLOSE_TIMEOUT_SECONDS}. Until
     * then every further connection.close is answered. Several threads of a client may close its connection at once: if
     * the socket closed with the first close-ok, the others would report a lost connection.
     */
    CLIENT_CLOSED,
    /**
     * The server has sent connection.close. It discards everything until close-ok, for {@link
     * ConnectionHandler#CLOSE_TIMEOUT_SECONDS} at most.
     */
    CLOSING,
    /** Nothing is read, and the socket closes soon. */
    DROPPED,
    /** The socket is closed. */
    DISCONNECTED
}
