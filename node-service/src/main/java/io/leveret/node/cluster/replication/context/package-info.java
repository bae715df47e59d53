/** The settings, state and node-wide services that the leader and mirror roles of a replica share. */
@NullMarked
package io.leveret.node.cluster.replication.context;

import org.jspecify.annotations.NullMarked;
