package io.leveret.node.broker.vhost;

import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;

/** The services that all vhosts use. Delayed retries run on {@code timers}. */
public record VhostServices(
        Definitions definitions,
        QueueDirectory queues,
        SerialExecutor timers,
        Randomness randomness,
        PublishServices publishing) {}
