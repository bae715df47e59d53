/** The leader role of a local replica. {@link Leadership} connects its components for one epoch. */
@NullMarked
package io.leveret.node.cluster.replication.leader;

import org.jspecify.annotations.NullMarked;
