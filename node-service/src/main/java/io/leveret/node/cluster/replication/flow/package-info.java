/** Flow control across all replicas of a node: admission of publishes, and scheduling of synchronisation reads. */
@NullMarked
package io.leveret.node.cluster.replication.flow;

import org.jspecify.annotations.NullMarked;
