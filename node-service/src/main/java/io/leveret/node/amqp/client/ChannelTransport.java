package io.leveret.node.amqp.client;

import java.io.IOException;

/** The connection operations that a channel depends on. Thread-safe. */
interface ChannelTransport {
    @FunctionalInterface
    interface WriteTask {
        void writeTo(FrameSocket socket) throws IOException;
    }

    /** Queues a write without blocking. Writes run in call order, and a failure closes the connection. */
    void enqueueWrite(WriteTask task);

    int frameMax();

    /** Returns whether the remote broker has stopped reading because of an alarm. */
    boolean isBlocked();

    /** Makes the connection close with a TCP reset, which discards data that the remote broker has not read. */
    void resetOnClose();

    /** Releases the number of a channel that both sides have closed. */
    void releaseChannel(int number, ClientChannel channel);
}
