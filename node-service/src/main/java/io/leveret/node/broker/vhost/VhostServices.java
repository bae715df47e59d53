package io.leveret.node.broker.vhost;

import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;

/** The services that all vhosts use. Delayed retries run on {@code timers}. */
public record VhostServices(
        Definitions definitions,
        QueueDirectory queues,
        SerialExecutor timers,
        Randomness randomness,
        PublishServices publishing,
        Removal.Listener removals) {
    /** Creates services that record no removals. */
    public VhostServices(
            Definitions definitions,
            QueueDirectory queues,
            SerialExecutor timers,
            Randomness randomness,
            PublishServices publishing) {
        this(definitions, queues, timers, randomness, publishing, Removal.Listener.NONE);
    }
}
