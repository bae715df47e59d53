package io.leveret.node.cluster.replication.context;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.runtime.SerialExecutor;

/** Creates the dead-letter sink for each queue that this node leads. */
@FunctionalInterface
public interface DeadLetterSinkFactory {

    /** Creates a sink, which is called on the queue's executor. */
    DeadLetterSink create(QueueName queue, DeadLetterSource source, SerialExecutor executor);
}
