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

/**
 * Operations with which a node joins and leaves a cluster. Thread-safe. The methods block, and throw
 * {@link IllegalStateException} if the node's state does not allow them.
 */
public interface MemberControl {
    /** Returns this node's discovery response. Throws if it is neither in a cluster nor searching for one. */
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

    /** The outcome of a reset. The remaining cluster has lost the {@code deletedQueues}, which were not mirrored. */
    record ResetResult(List<QueueName> deletedQueues, List<SetAsideQueue> setAside) {}

    /** Leaves the cluster and clears the data. Throws, and keeps it, if the broker is not stopped or cannot leave. */
    ResetResult reset(ResetMode mode);

    /**
     * Resets this node, so that its next start joins the cluster of the node at the control address (host:port).
     * Returns empty, and changes nothing, if it is already a member. Throws like {@link #reset}, or if that node does
     * not respond.
     */
    Optional<ResetResult> join(String controlAddress, ResetMode mode);

    /**
     * Fetches the members and their addresses from another node, for use at the next start. Throws if the broker is not
     * stopped, or that node does not list this one as a member.
     */
    void updateMembers(String controlAddress);

    /** Reads the metadata from this node's disk. Throws if the broker is not stopped. */
    ClusterImage storedMetadata();

    /** Like {@link NodeControl#forceBoot}, but the next start also removes the given node from the cluster. */
    void forgetOffline(NodeName node);

    /** Renames the node in its stored data, for the next process to use. Throws with the reason if it cannot. */
    void rename(NodeName newName);

    /**
     * Called when a node that lists this one as a member requests {@link #majorityReport} or {@link #peerReport}.
     * {@code controlAddress} is the caller's host:port, if provided.
     */
    void onPeerRequest(NodeName node, String clusterId, @Nullable String controlAddress);

    /** Returns the cluster's record of the requester. Throws unless this node is serving as part of a majority. */
    MajorityReport majorityReport(NodeName requester);

    /** Returns this process's own record of the requesting node. Works in any state. */
    PeerStartupReport peerReport(NodeName requester);

    /** Returns the report of this node's last forced boot, or of its last rejoin after one. */
    ForceBootReport forceBootReport();
}
