/**
 * The replication link between an active and a passive cluster: see docs/internals/replication.md, "Passive clusters".
 * {@link io.leveret.node.crosscluster.ReplicationLinks} runs the passive end, and
 * {@link io.leveret.node.crosscluster.LinkServer} serves its requests.
 */
@NullMarked
package io.leveret.node.crosscluster;

import org.jspecify.annotations.NullMarked;
