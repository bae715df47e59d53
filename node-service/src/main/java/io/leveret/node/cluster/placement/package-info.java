/** Replica placement: decides which nodes should hold each queue, and the next safe step to get there. */
@NullMarked
package io.leveret.node.cluster.placement;

import org.jspecify.annotations.NullMarked;
