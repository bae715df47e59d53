package io.leveret.node.broker.queue;

/**
 * A request to delete a queue under conditions.
 *
 * @param ifSettled whether unacked messages prevent the deletion
 * @param author the user that events report
 */
public record DeletionRequest(boolean ifUnused, boolean ifEmpty, boolean ifSettled, String author) {
    public DeletionRequest(boolean ifUnused, boolean ifEmpty, String author) {
        this(ifUnused, ifEmpty, false, author);
    }

    /** The ordinals are sent between nodes. */
    public enum Status {
        DELETED,
        NOT_EMPTY,
        IN_USE,
        /** An abandoned replica may have messages that the leader lacks. */
        INCOMPLETE
    }

    /** @param messageCount the number of ready and retrying messages */
    public record Result(Status status, long messageCount) {}

    /** Returns the result for a queue in this state. As in RabbitMQ, a queue with only unacked messages is empty. */
    public Result evaluate(QueueCounts counts, long pendingDeadLetters) {
        Status status = Status.DELETED;
        if ((ifEmpty && counts.queued() + pendingDeadLetters > 0) || (ifSettled && counts.unacked() > 0)) {
            status = Status.NOT_EMPTY;
        } else if (ifUnused && counts.consumers() > 0) {
            status = Status.IN_USE;
        }
        return new Result(status, counts.queued());
    }
}
