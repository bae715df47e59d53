package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.queue.PublishOutcome;

/** The side effects of an {@link OriginCore}. All methods are called on the channel's executor and must not block. */
public interface OriginOutput {
    /** Sends a message to the local or remote leader, after everything that was sent to it earlier. */
    void send(int leader, OriginMessage.ToLeader message);

    /** Called exactly once per publish, when it is confirmed or nacked. */
    void onResult(long number, PublishOutcome outcome);

    /** Called when the channel is closed and has no pending publishes, so that its state can be discarded. */
    void onFinished();
}
