/** Evaluates how safe each queue is now, and how safe it would be if certain nodes were lost. */
@NullMarked
package io.leveret.node.cluster.safety;

import org.jspecify.annotations.NullMarked;
