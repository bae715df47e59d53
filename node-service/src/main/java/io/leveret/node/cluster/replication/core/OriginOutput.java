package io.leveret.node.cluster.replication.core;

/**
 * What an {@link OriginCore} asks of the node around it. All methods are called on the executor of its channel and must
 * not block.
 */
public interface OriginOutput {
    /** Sends a message to the node that leads, which may be this one, behind everything that was sent to it before. */
    void send(int leader, OriginMessage.ToLeader message);

    /** The queue has answered a publish. Called once for each. */
    void onResult(long number, boolean isConfirmed);

    /** The channel is closed and everything that it published is answered. The origin may be forgotten. */
    void onFinished();
}
