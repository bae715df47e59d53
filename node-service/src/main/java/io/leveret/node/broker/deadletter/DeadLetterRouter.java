package io.leveret.node.broker.deadletter;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/** Publishes the dead letters of the queues that this node leads. Thread-safe. */
public final class DeadLetterRouter {

    private final RouteResolver.Services services;

    public DeadLetterRouter(VirtualHosts vhosts, Definitions definitions, NodeClock clock) {
        services = new RouteResolver.Services(vhosts, definitions, new PolicyMatcherCache(), clock);
    }

    /** Creates the dead-letter sink for one leadership of a queue. The sink is owned by the queue's executor. */
    public DeadLetterSink createSink(QueueName queue, DeadLetterSource source, SerialExecutor executor) {
        return store -> new DeadLetterPublisher(services, queue, source, executor, store);
    }
}
