package io.leveret.node.broker.queue.core;

/** Notified by the leader, on the queue's executor, when the queue may have to be deleted. */
public interface QueueDeletionListener {
    /** Called when the last consumer has left. An auto-delete queue must then be deleted. */
    void onLastConsumerLeft();

    /** Called when the queue has been unused for its x-expires time, and every second until it is used or deleted. */
    void onExpired();
}
