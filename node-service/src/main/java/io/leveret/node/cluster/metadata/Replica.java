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
 * @param isEligible whether it is no longer a holder, but still has every message that its quorum queue has confirmed
 * @param isAbandoned whether it may hold messages that the current leader lacked when it was promoted
 * @param isRedundant whether it is abandoned, but has no confirmed persistent message that the holders lack
 */
public record Replica(
        NodeName node,
        long generation,
        long leftAt,
        boolean isInSync,
        boolean isHolder,
        boolean isEligible,
        boolean isAbandoned,
        boolean isRedundant) {
    /** Creates a replica that is neither eligible nor redundant. */
    public Replica(
            NodeName node, long generation, long leftAt, boolean isInSync, boolean isHolder, boolean isAbandoned) {
        this(node, generation, leftAt, isInSync, isHolder, false, isAbandoned, false);
    }

    /** Whether losing this replica before its merge may lose messages that the queue had stored. */
    public boolean mayHaveMissingMessages() {
        return isAbandoned && !isRedundant;
    }

    /** Whether the replica has left the in-sync set, and its leader must release it before it commits. */
    public boolean isDepartedHolder() {
        return isHolder && !isInSync;
    }

    /** Returns the replica as it is after its leader has released it. */
    public Replica released() {
        return isInSync ? this : withHolder(false);
    }

    Replica withNode(NodeName name) {
        return new Replica(name, generation, leftAt, isInSync, isHolder, isEligible, isAbandoned, isRedundant);
    }

    Replica withInSync(boolean inSync) {
        return new Replica(node, generation, leftAt, inSync, isHolder, isEligible, isAbandoned, isRedundant);
    }

    /** Also ends the replica's eligibility. */
    Replica withHolder(boolean holder) {
        return new Replica(node, generation, leftAt, isInSync, holder, false, isAbandoned, isRedundant);
    }

    /** Turns a holder into an eligible replica, and leaves any other as it is. */
    Replica demotedToEligible() {
        return isHolder ? new Replica(node, generation, leftAt, isInSync, false, true, isAbandoned, isRedundant) : this;
    }

    Replica withAbandoned(boolean abandoned, boolean redundant) {
        return new Replica(node, generation, leftAt, isInSync, isHolder, isEligible, abandoned, redundant);
    }

    Replica leavingInSyncSetAt(long version) {
        return new Replica(node, generation, version, false, isHolder, isEligible, isAbandoned, isRedundant);
    }
}
