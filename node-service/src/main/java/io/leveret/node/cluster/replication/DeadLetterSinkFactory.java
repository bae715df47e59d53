package io.leveret.node.cluster.replication;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.runtime.SerialExecutor;

/** Makes the sink for the dead letters of each queue that this node leads. */
@FunctionalInterface
public interface DeadLetterSinkFactory {
    /** Drops all dead letters. */
    DeadLetterSinkFactory DISCARDING =
            (queue, source, executor) -> (id, message, reason, onCommitted) -> executor.execute(onCommitted);

    /**
     * @param source the queue's incarnation and the epoch of the leadership
     * @param executor the queue's executor. The sink is called on it, and reports on it that a dead letter is
     *     committed.
     */
    DeadLetterSink create(QueueName queue, DeadLetterSource source, SerialExecutor executor);
}
