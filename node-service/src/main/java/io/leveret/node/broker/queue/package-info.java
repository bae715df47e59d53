/** The interfaces and value types through which publishers and consumers use a queue. */
@NullMarked
package io.leveret.node.broker.queue;

import org.jspecify.annotations.NullMarked;
