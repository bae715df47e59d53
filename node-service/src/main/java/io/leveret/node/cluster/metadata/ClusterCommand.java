package io.leveret.node.cluster.metadata;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * One entry of the metadata log: see docs/internals/replication.md, "Metadata commands". Commands name a queue by its
 * incarnation. A command for several queues takes effect for each queue whose state fits. It is refused as stale when
 * none fits.
 */
public sealed interface ClusterCommand {
    /** Whether confirms wait until other nodes know this command, so that they should not wait for Raft's next heartbeat. */
    default boolean blocksConfirms() {
        return this instanceof Move
                || this instanceof NodeLeaving
                || this instanceof NodeDown
                || this instanceof TakeOver;
    }

    /** A change of definitions that places no queue. {@link Declare} declares queues. */
    record Define(DefinitionChange change) implements ClusterCommand {}

    /**
     * Declares a queue and places it.
     *
     * @param replicas the leader first; nodes that cannot hold a queue when the command is applied are left out
     */
    record Declare(DefinitionChange.DeclareQueue change, List<NodeName> replicas) implements ClusterCommand {}

    /** The first definitions of a new cluster. Only the first such command takes effect. */
    record Form(List<DefinitionChange> changes) implements ClusterCommand {}

    /**
     * A node has started. The node proposes this itself at its start, and again when it sees that it is recorded as
     * down.
     *
     * @param corruptQueues incarnations of queues whose local replica has lost records
     */
    record NodeUp(NodeName node, long boot, UUID storeId, NodeRole role, Set<Long> corruptQueues)
            implements ClusterCommand {}

    /**
     * A {@link NodeUp} of a node that brings replicas which the metadata does not have any more. They become abandoned
     * replicas, so their leaders merge them. Needs {@link Feature#DISK_RECOVERY}.
     *
     * @param replicas their generations, by incarnation
     */
    record NodeBack(NodeUp up, Map<Long, Long> replicas) implements ClusterCommand {}

    /**
     * The whole cluster has been down, so its non-durable exchanges are deleted. Needs {@link Feature#TRANSIENT_EXCHANGES}.
     *
     * @param exitedBoots the processes that have exited; the command is stale if any other is recorded as live
     */
    record DeleteTransientExchanges(Map<NodeName, Long> exitedBoots) implements ClusterCommand {}

    /** A node has failed. */
    record NodeDown(NodeName node, long boot) implements ClusterCommand {}

    /** A node stops as planned. */
    record NodeLeaving(NodeName node, long boot) implements ClusterCommand {}

    /** Begins or ends the draining of a node. No leader is placed on a draining node. */
    record SetDraining(NodeName node, boolean isDraining) implements ClusterCommand {}

    /**
     * A node that is down will never return. Its replicas are removed, and queues that only this node held are deleted.
     */
    record ForgetNode(NodeName node) implements ClusterCommand {}

    /** Like {@link ForgetNode}, but refused while a mirrored queue needs the node. The node proposes this itself. */
    record LeaveCluster(NodeName node) implements ClusterCommand {}

    /**
     * A node keeps its number and its replicas under another name. It proposes this itself, before its {@link NodeUp}.
     * Needs {@link Feature#NODE_RENAMING}.
     */
    record RenameNode(NodeName from, NodeName to) implements ClusterCommand {}

    /**
     * A node says where it can be reached.
     *
     * @param founders all voters as this node knows them; they count only while the cluster has no addresses
     */
    record PutAddress(MemberAddress address, List<MemberAddress> founders) implements ClusterCommand {}

    /** The leader has taken over and may commit. */
    record Open(List<Step> steps) implements ClusterCommand {
        /** One queue. */
        public record Step(long incarnation, long epoch) {}
    }

    /** A mirror holds all committed events and joins the in-sync set. */
    record Join(List<Step> steps) implements ClusterCommand {
        /** One queue. */
        public record Step(long incarnation, NodeName node, long epoch, long version, long boot, long generation) {}
    }

    /** A mirror is too slow or gone and leaves the in-sync set. */
    record Shrink(List<Step> steps) implements ClusterCommand {
        /** One queue. */
        public record Step(long incarnation, NodeName node, long epoch) {}
    }

    /**
     * The mirrors on a node lag. They leave the in-sync sets of all queues of one leader that can spare them. Needs {@link
     * Feature#EARLY_FAILOVER}.
     */
    record Evict(NodeName node, long boot, NodeName leader) implements ClusterCommand {}

    /** A node is silent. Synchronised mirrors take over the queues that it leads. Needs {@link Feature#EARLY_FAILOVER}. */
    record TakeOver(NodeName node, long boot) implements ClusterCommand {}

    /** Makes another member of the in-sync set the leader. */
    record Move(List<Step> steps) implements ClusterCommand {
        /** One queue. */
        public record Step(long incarnation, NodeName to, long epoch, long version) {}
    }

    /** The messages that only an abandoned replica held are in the queue again. */
    record MergeDone(List<Step> steps) implements ClusterCommand {
        /** One queue. */
        public record Step(long incarnation, NodeName node, long epoch, long version) {}
    }

    /**
     * A fault has broken a replica while its node goes on. For a leader this is like a restart of its node: the queue
     * gets another epoch, and perhaps another leader. An empty replica takes the place of a mirror.
     */
    record Rebuild(List<Step> steps) implements ClusterCommand {
        /** One queue. */
        public record Step(long incarnation, NodeName node, long epoch, long generation) {}
    }

    /** Adds an empty replica on a node. */
    record AddReplica(List<Step> steps) implements ClusterCommand {
        /** One queue. */
        public record Step(long incarnation, NodeName node, long version) {}
    }

    /** Removes the replica of a node. The node deletes its files. */
    record RemoveReplica(List<Step> steps) implements ClusterCommand {
        /**
         * One queue.
         *
         * @param isForced an operator accepts the loss of messages that only an abandoned replica holds
         */
        public record Step(long incarnation, NodeName node, long version, boolean isForced) {}
    }

    /** Deletes queues by their incarnations, so a queue declared again under the same name stays. */
    record Delete(List<Long> incarnations) implements ClusterCommand {}

    /**
     * Deletes unused queues: they have expired, or their last consumer has left. It applies only while the leader that
     * saw this still leads.
     */
    record Expire(List<Step> steps) implements ClusterCommand {
        /** One queue. */
        public record Step(long incarnation, long epoch) {}
    }

    /** A process takes over a task that one node of the cluster runs. Refused as stale while a live process has it. */
    record TakeTask(String task, NodeName node, long boot) implements ClusterCommand {}

    /** The process has given a task up: another may take it. */
    record LeaveTask(String task, NodeName node, long boot) implements ClusterCommand {}

    /** An operator makes the live replica with the most recent state the leader, whatever the policy says. */
    record ForceLeader(long incarnation) implements ClusterCommand {}

    /**
     * The first command after a forced start without a majority. The metadata may have lost commands, so new ids need a
     * new generation.
     */
    record RaiseGeneration(int generation) implements ClusterCommand {}

    /** A command in a log that was converted from format 1. No node proposes it. */
    record OfFormatOne(ClusterCommand command) implements ClusterCommand {}
}
