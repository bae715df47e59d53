package io.leveret.node.control.spi;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.discovery.AddressAnnouncement;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.MetadataSummary;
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
    /** Returns this node's name, cluster id and members. Throws if it is neither in a cluster nor joining one. */
    DiscoveryResponse discoveryResponse();

    /** Records a peer's announcement, unless it is null, and returns this node's. Works in any state. */
    AddressAnnouncement exchangeAddresses(@Nullable AddressAnnouncement announcement);

    /** Returns the cluster members as this node sees them. Works even if the broker is not running. */
    KnownMembers knownMembers();

    /** Describes the metadata on this node's disk. Throws if it cannot be read, or the node has a majority. */
    MetadataSummary metadataSummary();

    /** Returns the feature flags that another node must support to join this node's cluster. */
    List<String> requiredFeatures();

    /** Determines whether a reset leaves the cluster first, and what happens to messages that no other node has. */
    enum ResetMode {
        /** Leaves the cluster, and keeps messages that no other node has on disk for manual recovery. */
        SAVING,
        /** Leaves the cluster, and deletes the messages that no other node has. */
        DISCARDING,
        /** Deletes all messages without notifying the cluster. */
        FORCED
    }

    /** The outcome of a node reset. {@code deletedQueues} had no mirror, so the cluster lost them with this node. */
    record ResetResult(List<QueueName> deletedQueues, List<SetAsideQueue> setAside) {}

    /** Leaves the cluster and clears the node's data. Throws, keeping the data, if the broker runs or cannot leave. */
    ResetResult reset(ResetMode mode);

    /**
     * Resets this node, so that its next start joins the cluster of the node at the control address (host:port). Does
     * nothing and returns empty if already a member. Throws like {@link #reset}, or, before any change, if that node
     * does not respond or this node and a running member cannot reach each other.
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

    /** Changes the node name in the stored data, effective when the process restarts. Throws if not possible. */
    void rename(NodeName newName);

    /**
     * Called when a node that lists this one as a member requests {@link #majorityReport} or {@link #peerReport}.
     * {@code controlAddress} is the caller's host:port, if provided.
     */
    void onPeerRequest(NodeName node, String clusterId, @Nullable String controlAddress);

    /** Returns the requesting node's membership status. Throws unless this node is running with a majority. */
    MajorityReport majorityReport(NodeName requester);

    /**
     * Returns what this node has recorded locally about the requesting node. Works even if the broker is stopped.
     *
     * @param isLinearizable whether to report a majority only after a quorum read, which may block for a few seconds
     */
    PeerStartupReport peerReport(NodeName requester, boolean isLinearizable);

    /** Reports what happened to each queue in this node's last force_boot, or when it last rejoined after one. */
    ForceBootReport forceBootReport();
}
