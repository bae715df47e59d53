/** Routes dead letters and delayed messages to their target queues: see docs/reference/dead-lettering.md. */
@NullMarked
package io.leveret.node.broker.deadletter;

import org.jspecify.annotations.NullMarked;
