/** A node's local replicas. Connects the I/O-free protocol in {@code core} to the journal, links and metadata. */
@NullMarked
package io.leveret.node.cluster.replication;

import org.jspecify.annotations.NullMarked;
