/** Writes replicas to the journal in batches, and recovers them from it. */
@NullMarked
package io.leveret.node.cluster.replication.storage;

import org.jspecify.annotations.NullMarked;
