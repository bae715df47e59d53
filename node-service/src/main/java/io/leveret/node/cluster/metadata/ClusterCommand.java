package io.leveret.node.cluster.metadata;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * A command in the metadata log. See docs/internals/replication.md, "Metadata commands". Commands identify a queue by
 * its unique id (incarnation). A multi-queue command applies to each queue that meets the preconditions, and is refused
 * as stale if none does.
 */
public sealed interface ClusterCommand {
    /** Whether publisher confirms wait on this command, so that other nodes must be notified of it immediately. */
    default boolean blocksConfirms() {
        return this instanceof Move
                || this instanceof NodeLeaving
                || this instanceof NodeDown
                || this instanceof TakeOver;
    }

    /** Whether the command carries a {@link DefinitionChange}, as opposed to a decision about nodes or replicas. */
    default boolean isDefinitionChange() {
        return this instanceof Define || this instanceof Declare || this instanceof DeclareAll;
    }

    /** Applies a definition change other than a queue declaration, for which there is {@link Declare}. */
    record Define(DefinitionChange change) implements ClusterCommand {}

    /** Declares a queue on the given nodes, leader first. Nodes that can no longer hold a queue are skipped. */
    record Declare(DefinitionChange.DeclareQueue change, List<NodeName> replicas) implements ClusterCommand {}

    /**
     * Applies {@link Declare} and {@link Define} commands in order, or none of them if one is refused or one of the queues exists. Each step takes its own index. Requires {@link Feature#DECLARATION_BATCHES}.
     */
    record DeclareAll(List<ClusterCommand> steps) implements ClusterCommand {}

    /** Creates the initial definitions of a new cluster. Only the first such command takes effect. */
    record Form(List<DefinitionChange> changes) implements ClusterCommand {}

    /**
     * Records a node as live. The node proposes this at startup, and again if it finds itself recorded as down.
     *
     * @param corruptQueues incarnations of the queues whose local replica has lost records
     */
    record NodeUp(NodeName node, long boot, UUID storeId, NodeRole role, Set<Long> corruptQueues)
            implements ClusterCommand {}

    /**
     * A {@link NodeUp} from a node whose disk holds replicas that the metadata no longer lists. Their queues' leaders
     * then recover any missing messages from them. Requires {@link Feature#DISK_RECOVERY}.
     *
     * @param replicas the generation of each such replica, keyed by queue incarnation
     */
    record NodeBack(NodeUp up, Map<Long, Long> replicas) implements ClusterCommand {}

    /**
     * Deletes the non-durable exchanges after the whole cluster was down. Requires {@link Feature#TRANSIENT_EXCHANGES}.
     *
     * @param exitedBoots the node processes known to have exited; the command is refused if any other is recorded as
     *     live
     */
    record DeleteTransientExchanges(Map<NodeName, Long> exitedBoots) implements ClusterCommand {}

    /** Records that a node has failed. */
    record NodeDown(NodeName node, long boot) implements ClusterCommand {}

    /** Records that a node is shutting down cleanly. */
    record NodeLeaving(NodeName node, long boot) implements ClusterCommand {}

    /** Starts or stops draining a node. No leader is placed on a draining node. */
    record SetDraining(NodeName node, boolean isDraining) implements ClusterCommand {}

    /** Permanently removes a node that is down, with its replicas. Queues that only this node held are deleted. */
    record ForgetNode(NodeName node) implements ClusterCommand {}

    /**
     * Like {@link ForgetNode}, but refused if the node or its queues have changed since the proposer checked them: see
     * {@link ConditionalRemoval}. Requires {@link Feature#NODE_CLEANUP}.
     */
    record ForgetUnchanged(NodeName node, long fingerprint) implements ClusterCommand {}

    /** Like {@link ForgetNode}, but refused while a mirrored queue needs the node. The node proposes this itself. */
    record LeaveCluster(NodeName node) implements ClusterCommand {}

    /**
     * Renames a node, preserving its number and replicas. The node proposes this itself, before its {@link NodeUp}.
     * Requires {@link Feature#NODE_RENAMING}.
     */
    record RenameNode(NodeName from, NodeName to) implements ClusterCommand {}

    /** Records a node's address. The first such command also records the addresses of {@code founders}. */
    record PutAddress(MemberAddress address, List<MemberAddress> founders) implements ClusterCommand {}

    /** Records that a queue's new leader has completed its takeover, and may commit in its epoch. */
    record Open(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, long epoch) {}
    }

    /** Adds a mirror that holds all committed events to the in-sync set. */
    record Join(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, NodeName node, long epoch, long version, long boot, long generation) {}
    }

    /** Removes a slow or unreachable mirror from the in-sync set. */
    record Shrink(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, NodeName node, long epoch) {}
    }

    /**
     * Records that a leader commits without the replicas that have left its in-sync set, so that they are no longer
     * holders. Requires {@link Feature#HOLDER_RELEASE}.
     */
    record Release(List<Step> steps) implements ClusterCommand {
        /**
         * @param version the placement version that the leader has seen. Replicas that left later are not released.
         * @param isConfirming whether the leader also confirms without them. Otherwise they become eligible replicas.
         */
        public record Step(long incarnation, long epoch, long version, boolean isConfirming) {
            /** Whether the step would change the placement. */
            public boolean appliesTo(QueuePlacement placement) {
                return placement.epoch() == epoch
                        && placement.replicas().stream().anyMatch(this::releases);
            }

            boolean releases(Replica replica) {
                return replica.leftAt() <= version
                        && (replica.isDepartedHolder() || (isConfirming && replica.isEligible()));
            }
        }
    }

    /**
     * Removes a lagging node's mirrors from the in-sync sets of the queues led by {@code leader}, where enough in-sync
     * replicas remain. Requires {@link Feature#EARLY_FAILOVER}.
     */
    record Evict(NodeName node, long boot, NodeName leader) implements ClusterCommand {}

    /** Fails over an unresponsive node's queues to in-sync mirrors. Requires {@link Feature#EARLY_FAILOVER}. */
    record TakeOver(NodeName node, long boot) implements ClusterCommand {}

    /** Makes another member of the in-sync set the leader. */
    record Move(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, NodeName to, long epoch, long version) {}
    }

    /** Records that messages lost in an unclean failover have been recovered from the replica that held them. */
    record MergeDone(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, NodeName node, long epoch, long version) {}
    }

    /**
     * Rebuilds a replica that has failed while its node keeps running. For a leader this acts like a node restart: the
     * queue gets a new epoch, and possibly a new leader. A mirror is replaced by an empty replica.
     */
    record Rebuild(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, NodeName node, long epoch, long generation) {}
    }

    record AddReplica(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, NodeName node, long version) {}
    }

    /** Removes a node's replica. The node then deletes the replica's files. */
    record RemoveReplica(List<Step> steps) implements ClusterCommand {
        /** @param isForced whether to proceed even if messages that only an out-of-sync replica holds may be lost */
        public record Step(long incarnation, NodeName node, long version, boolean isForced) {}
    }

    /**
     * Makes an in-sync mirror the oldest one, by counting the older in-sync mirrors as newly added. These keep their
     * messages, and stay in sync. Requires {@link Feature#SUCCESSOR_BALANCE}.
     */
    record SetSuccessor(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, NodeName node, long epoch) {}
    }

    /**
     * Adds or removes a quorum queue's replica on a node, and resizes the queue so that placement does not undo this.
     * Requires {@link Feature#QUORUM_MEMBERS}.
     */
    record ChangeMember(long incarnation, NodeName node, boolean isAdded) implements ClusterCommand {}

    /** Deletes queues by incarnation, so that a queue redeclared under the same name is not affected. */
    record Delete(List<Long> incarnations) implements ClusterCommand {}

    /** Deletes queues that expired or lost their last consumer, unless the proposer is no longer their leader. */
    record Expire(List<Step> steps) implements ClusterCommand {
        public record Step(long incarnation, long epoch) {}
    }

    /**
     * Deletes a queue whose leader has checked the conditions, and keeps them true until its epoch ends. Requires
     * {@link Feature#ATOMIC_DELETION}.
     *
     * @param ifEmpty whether the queue had to be empty, so that pending publishes must not be confirmed
     */
    record DeleteChecked(long incarnation, long epoch, boolean ifEmpty) implements ClusterCommand {}

    /** Assigns a cluster-wide singleton task to a node. Refused while a live node owns the task. */
    record TakeTask(String task, NodeName node, long boot) implements ClusterCommand {}

    /** Releases a cluster-wide singleton task, so that another node may take it. */
    record LeaveTask(String task, NodeName node, long boot) implements ClusterCommand {}

    /** Makes the most up-to-date live replica the leader of a leaderless queue, even if it is out of sync. */
    record ForceLeader(long incarnation) implements ClusterCommand {}

    /** Raises the generation in new ids after force_boot, so that they cannot repeat ids from lost commands. */
    record RaiseGeneration(int generation) implements ClusterCommand {}

    /** Wraps a command converted from the version 1 log format. Never proposed by a running node. */
    record OfFormatOne(ClusterCommand command) implements ClusterCommand {}
}
