package io.leveret.node.stomp;

import io.leveret.node.clients.channel.ChannelContext;
import java.util.List;

/** The channel of a STOMP connection, as its parts see it. Used on the connection's event loop. */
interface Session extends ChannelContext {

    /** The header {@code session} of CONNECTED. */
    String id();

    String version();

    /** Sends the RECEIPT of a frame, if it asks for one. */
    void completeFrame(Frame frame);

    /** Suspends the channel until all its SENDs are confirmed. After a refusal it never goes on. */
    void afterConfirms(Runnable continuation);

    /** Runs these steps before the frames that wait. */
    void runFirst(List<Runnable> steps);
}
