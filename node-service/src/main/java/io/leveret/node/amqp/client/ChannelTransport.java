package io.leveret.node.amqp.client;

import java.io.IOException;

/** What a channel needs of its connection. Any thread. */
interface ChannelTransport {
    @FunctionalInterface
    interface WriteTask {
        void writeTo(FrameSocket socket) throws IOException;
    }

    /** Writes in the order of the calls, without blocking. A failure ends the connection. */
    void enqueueWrite(WriteTask task);

    int maxFrame();

    /** Whether the broker has stopped reading because of an alarm. */
    boolean isBlocked();

    /** When the connection ends, what the broker has not read is discarded. */
    void resetOnClose();

    /** Frees the number of a channel that both sides have closed. */
    void releaseChannel(int number, ClientChannel channel);
}
