/** Connects this node's publishers and consumers to the leaders of their queues, on any node. */
@NullMarked
package io.leveret.node.cluster.origin;

import org.jspecify.annotations.NullMarked;
