package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueCounts;

/** The result of a queue declaration, as sent in queue.declare-ok. */
public record DeclaredQueue(QueueName name, QueueCounts counts) {}
