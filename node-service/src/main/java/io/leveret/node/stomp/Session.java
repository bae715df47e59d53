package io.leveret.node.stomp;

import io.leveret.node.clients.channel.ChannelContext;
import java.util.List;

/** The operations that a STOMP connection's channel offers to its components. Used on the connection's event loop. */
interface Session extends ChannelContext {

    /** The value of the {@code session} header in CONNECTED. */
    String id();

    String version();

    /** Sends the RECEIPT for a frame, if it requested one. */
    void completeFrame(Frame frame);

    /** Suspends the channel until all its SENDs are confirmed. If one is refused, the channel never resumes. */
    void afterConfirms(Runnable continuation);

    /** Runs the given tasks before any frames that are waiting to be processed. */
    void runFirst(List<Runnable> steps);
}
