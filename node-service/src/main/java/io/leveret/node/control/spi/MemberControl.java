package io.leveret.node.control.spi;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.setaside.SetAsideQueue;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Operations with which a node joins and leaves a cluster. Thread-safe. The methods block. */
public interface MemberControl {
    /**
     * Returns this node's response to a discovery request.
     *
     * @throws IllegalStateException if the node is neither in a cluster nor searching for one
     */
    DiscoveryResponse discoveryResponse();

    /** Returns this process's local view of the members. Works in any state. */
    KnownMembers knownMembers();

    /** Returns the feature flags that a node must support to join this one. */
    List<String> requiredFeatures();

    /** Determines whether a reset leaves the cluster first, and what happens to messages that no other node has. */
    enum ResetMode {
        /** Leaves the cluster, and sets the messages aside. */
        SAVING,
        /** Leaves the cluster, and deletes the messages. */
        DISCARDING,
        /** Deletes all messages without notifying the cluster. */
        FORCED
    }

    /**
     * The outcome of a reset.
     *
     * @param deletedQueues the queues that the remaining cluster has lost, because they were not mirrored
     */
    record ResetResult(List<QueueName> deletedQueues, List<SetAsideQueue> setAside) {}

    /**
     * Removes this node from its cluster, and clears its data.
     *
     * @throws IllegalStateException if the broker is not stopped or the node cannot leave; its data is then kept
     */
    ResetResult reset(ResetMode mode);

    /**
     * Resets this node, so that it joins another node's cluster at its next start.
     *
     * @param controlAddress the control address of that node, as host:port
     * @return the same as {@link #reset}; empty if this node is already a member and nothing has changed
     * @throws IllegalStateException in the same cases as {@link #reset}, or if the other node does not respond
     */
    Optional<ResetResult> join(String controlAddress, ResetMode mode);

    /**
     * Fetches the members and their addresses from another node, for use at the next start.
     *
     * @throws IllegalStateException if the broker is not stopped, or that node does not list this one as a member
     */
    void updateMembers(String controlAddress);

    /**
     * Reads the metadata from this node's disk.
     *
     * @throws IllegalStateException if the broker is not stopped
     */
    ClusterImage storedMetadata();

    /** Like {@link NodeControl#forceBoot}, but the next start also removes the given node from the cluster. */
    void forgetOffline(NodeName node);

    /**
     * Renames the node in its stored data, so that the next process can run under the new name.
     *
     * @throws IllegalStateException if the node cannot be renamed; the message gives the reason
     */
    void rename(NodeName newName);

    /**
     * Called when a node that lists this one as a member requests {@link #majorityReport} or {@link #peerReport}.
     *
     * @param controlAddress the caller's control address, as host:port; null if not provided
     */
    void onPeerRequest(NodeName node, String clusterId, @Nullable String controlAddress);

    /**
     * Returns the cluster's record of the requesting node.
     *
     * @throws IllegalStateException if this node is not serving as part of a majority
     */
    MajorityReport majorityReport(NodeName requester);

    /** Returns this process's own record of the requesting node. Works in any state. */
    PeerStartupReport peerReport(NodeName requester);

    /** Returns the report of this node's last forced boot, or of its last rejoin after one. */
    ForceBootReport forceBootReport();
}
