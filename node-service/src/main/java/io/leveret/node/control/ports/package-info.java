/** Finds out which inter-node ports of its peers this node cannot use, and why, for its log and for cluster_status. */
@NullMarked
package io.leveret.node.control.ports;

import org.jspecify.annotations.NullMarked;
