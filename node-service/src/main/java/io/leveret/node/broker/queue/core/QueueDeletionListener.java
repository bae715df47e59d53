package io.leveret.node.broker.queue.core;

/** Called by the leader when its queue may have to be deleted. Runs on the queue's executor. */
public interface QueueDeletionListener {
    /** The last consumer has left. An auto-delete queue must be deleted. */
    void onLastConsumerLeft();

    /** The queue was not used for its x-expires time. Repeated every second until it is used or deleted. */
    void onExpired();
}
