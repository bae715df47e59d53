/** Diagnoses unreachable inter-node ports of peers, for the log and for cluster_status. */
@NullMarked
package io.leveret.node.control.ports;

import org.jspecify.annotations.NullMarked;
