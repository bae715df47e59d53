package io.leveret.node.broker.message;

/**
 * Identifies a publish, so that a duplicate can be detected.
 *
 * @param node the numeric id of the node that the client is connected to
 * @param boot identifies that node's process; increases with each restart
 * @param channel identifies the channel; never reused within a process
 * @param number the sequence number within the channel, starting at 1
 */
public record PublishId(int node, long boot, long channel, long number) {
    /** The node number in the publish id of a dead-lettered message. Real node numbers start at 1. */
    public static final int DEAD_LETTER_NODE = 0;

    /**
     * Returns the id of a dead letter, from the incarnation of its source queue and its message id there. The result is
     * stable across resends and leader changes.
     */
    public static PublishId ofDeadLetter(long source, MessageId id) {
        return new PublishId(DEAD_LETTER_NODE, source, id.epoch(), id.index());
    }

    public boolean isDeadLetter() {
        return node == DEAD_LETTER_NODE;
    }
}
