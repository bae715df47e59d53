/**
 * The replication link between an active and a passive cluster: see docs/internals/replication.md, "Passive clusters". {@link
 * io.leveret.node.passive.ReplicationLinks} runs the passive end, and {@link io.leveret.node.passive.LinkServer} answers it.
 */
@NullMarked
package io.leveret.node.passive;

import org.jspecify.annotations.NullMarked;
