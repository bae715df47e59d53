/**
 * The replication protocol of one mirrored queue, as deterministic code without files, links, clocks or threads. Its
 * inputs are messages, metadata and timestamps. Its outputs go to four interfaces: {@code ReplicaOutput},
 * {@code LeaderOutput}, {@code MetadataProposals} and {@code OriginOutput}. docs/internals/replication.md explains the
 * protocol and its terms.
 *
 * <p>Suggested reading order: {@link io.leveret.node.cluster.replication.core.ReplicaRecord} (a change to a queue),
 * {@link io.leveret.node.cluster.replication.core.ReplicaState} (the result of all changes),
 * {@link io.leveret.node.cluster.replication.core.LeaderCore} and
 * {@link io.leveret.node.cluster.replication.core.MirrorCore} (the two roles of a replica),
 * {@link io.leveret.node.cluster.replication.core.OriginCore} (the publisher's side), then the leader's components:
 * {@code LeaderLog}, {@code PublishDeduplicator}, {@code InSyncSet}, {@code Reconciliation}, {@code MergeBack},
 * {@code PlannedMove} and {@code LeaderDriver}.
 */
@NullMarked
package io.leveret.node.cluster.replication.core;

import org.jspecify.annotations.NullMarked;
