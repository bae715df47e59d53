package io.leveret.node.broker.message;

/**
 * Identifies a publish, so that a second copy of it is recognised.
 *
 * @param node the number that metadata gave to the node of the client's connection
 * @param boot that node's boot
 * @param channel a number for the channel, never used twice within a boot
 * @param number 1, 2, 3 … within the channel
 */
public record PublishId(int node, long boot, long channel, long number) {
    /**
     * Used in place of a node number when the publish is a dead letter of another queue. Numbers of nodes begin with 1.
     */
    public static final int DEAD_LETTER_NODE = 0;

    /**
     * The origin of a dead letter. It is the same however often the letter is sent, and whichever node leads the
     * source.
     *
     * @param source the incarnation of the queue that it left
     * @param id its id there
     */
    public static PublishId ofDeadLetter(long source, MessageId id) {
        return new PublishId(DEAD_LETTER_NODE, source, id.epoch(), id.index());
    }

    public boolean isDeadLetter() {
        return node == DEAD_LETTER_NODE;
    }
}
