package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/** The dependencies and initial state of a {@link QueueLeader}. */
public record LeaderDependencies(
        SerialExecutor executor,
        NodeClock clock,
        BatchLimits limits,
        QueueState state,
        ServingState serving,
        QueueLog log,
        BodyReader reader,
        DeliveryMemory memory,
        DeadLetterSink deadLetterSink,
        KeyMemory keyMemory,
        Inheritance inheritance,
        QueueDeletionListener deletionListener) {}
