package io.leveret.node.amqp.server;

/** The states of a {@link ConnectionHandler}, in the order in which a connection may pass through them. */
enum ConnectionState {
    /** Waiting for the protocol header, for at most {@link ConnectionHandler#HANDSHAKE_TIMEOUT_SECONDS}. */
    HEADER,
    /** The {@link Handshake} is in progress. The timeout that started with the {@link #HEADER} state still applies. */
    HANDSHAKE,
    /** The connection is open and may have channels. The {@code ReadingGate} applies backpressure to socket reads. */
    RUNNING,
    /** The client has sent connection.close. The server finishes pending commands and deletes exclusive queues. */
    CLIENT_CLOSING,
    /**
     * The server has sent close-ok, and the client should close the socket within
     * {@link ConnectionHandler#CLOSE_TIMEOUT_SECONDS}. Until then, each further connection.close gets a close-ok too.
     * Several client threads may close a connection concurrently, and if the socket closed after the first close-ok,
     * the others would report a lost connection.
     */
    CLIENT_CLOSED,
    /** The server has sent connection.close, and discards all input until close-ok or the close timeout. */
    CLOSING,
    /** Input is discarded, and the socket is about to be closed. */
    DROPPED,
    /** The socket is closed. */
    DISCONNECTED
}
