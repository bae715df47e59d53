/** The protocol that copies queues to a passive cluster, as deterministic code without I/O. */
@NullMarked
package io.leveret.node.cluster.replication.core.copy;

import org.jspecify.annotations.NullMarked;
