/** The state of a queue, the events that change it, and the leader that serves its publishers and consumers. */
@NullMarked
package io.leveret.node.broker.queue.core;

import org.jspecify.annotations.NullMarked;
