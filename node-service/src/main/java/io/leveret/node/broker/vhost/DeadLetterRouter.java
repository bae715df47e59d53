package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/**
 * Publishes the dead letters of the queues that this node leads to their dead-letter exchanges. Thread-safe; each sink
 * belongs to its queue's executor.
 */
public final class DeadLetterRouter {

    private final DeadLetterPublisher.Services services;

    public DeadLetterRouter(VirtualHosts vhosts, Definitions definitions, NodeClock clock) {
        services = new DeadLetterPublisher.Services(vhosts, definitions, new PolicyMatcherCache(), clock);
    }

    /**
     * Creates the sink for the dead letters of one queue during one leadership. All its methods run on the queue's
     * executor.
     */
    public DeadLetterSink createSink(QueueName queue, DeadLetterSource source, SerialExecutor executor) {
        return new DeadLetterPublisher(services, queue, source, executor);
    }
}
