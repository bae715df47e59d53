package io.leveret.node.amqp.client;

import java.io.IOException;

/** What a channel needs of its connection. Any thread. */
interface ChannelCarrier {
    @FunctionalInterface
    interface Write {
        void to(FrameSocket socket) throws IOException;
    }

    /** Writes on the calling thread. A failure ends the connection. */
    void write(Write write);

    /** Writes in the order of the calls, without blocking. */
    void writeLater(Write write);

    int frameMax();

    /** Frees the number of a channel that both sides have closed. */
    void forget(int number, ClientChannel channel);
}
