package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;

/**
 * One replica of a queue: see docs/internals/replication.md, "Placement of a queue".
 *
 * @param generation cluster-wide unique id of this replica. A new one is assigned when the replica is added or its disk
 *     is replaced, which invalidates the state of the previous generation.
 * @param leftAt the placement version at which the replica last left the in-sync set; 0 if it was never in it
 * @param isInSync whether it is in the in-sync set, whose replicas hold every committed event
 * @param isHolder whether its disk holds every event that was committed to disk
 * @param isAbandoned whether it may hold messages that the current leader lacked when it was promoted
 */
public record Replica(
        NodeName node, long generation, long leftAt, boolean isInSync, boolean isHolder, boolean isAbandoned) {
    Replica withInSync(boolean inSync) {
        return new Replica(node, generation, leftAt, inSync, isHolder, isAbandoned);
    }

    Replica withHolder(boolean holder) {
        return new Replica(node, generation, leftAt, isInSync, holder, isAbandoned);
    }

    Replica withAbandoned(boolean abandoned) {
        return new Replica(node, generation, leftAt, isInSync, isHolder, abandoned);
    }

    Replica leavingInSyncSetAt(long version) {
        return new Replica(node, generation, version, false, isHolder, isAbandoned);
    }
}
