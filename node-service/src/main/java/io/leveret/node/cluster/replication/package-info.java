/**
 * The local replicas of a node. The {@code core} package implements the replication protocol without I/O; this package
 * connects it to the journal, the links, the metadata and the clock.
 */
@NullMarked
package io.leveret.node.cluster.replication;

import org.jspecify.annotations.NullMarked;
