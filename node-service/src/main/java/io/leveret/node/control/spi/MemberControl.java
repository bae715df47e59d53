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

/** How the process of a node enters and leaves a cluster. Any thread. The methods block. */
public interface MemberControl {
    /**
     * What this node answers to one that looks for a cluster.
     *
     * @throws IllegalStateException when it neither belongs to a cluster nor looks for one
     */
    DiscoveryResponse discoveryResponse();

    /** What this process knows of the members, in any state. */
    KnownMembers knownMembers();

    /** The feature flags that a node must know to join this one. */
    List<String> requiredFeatures();

    /** What a reset does about the cluster, and about the messages that no other node has. */
    enum ResetMode {
        /** Leaves the cluster, and sets the messages aside. */
        SAVING,
        /** Leaves the cluster, and deletes them. */
        DISCARDING,
        /** Deletes all messages without a word to the cluster. */
        FORCED
    }

    /**
     * The outcome of a reset.
     *
     * @param deletedQueues the queues that the remaining cluster has lost, because they were not mirrored
     */
    record ResetResult(List<QueueName> deletedQueues, List<SetAsideQueue> setAside) {}

    /**
     * Takes this node out of its cluster, and empties it.
     *
     * @throws IllegalStateException when the broker is not stopped, or the node cannot leave; it keeps its data then
     */
    ResetResult reset(ResetMode mode);

    /**
     * Resets this node, so that its next start joins the cluster of another one.
     *
     * @param controlAddress the control address of that node, as host:port
     * @return as {@link #reset}; empty when this node is a member already, and nothing has changed
     * @throws IllegalStateException as {@link #reset}, or when the other node does not answer
     */
    Optional<ResetResult> join(String controlAddress, ResetMode mode);

    /**
     * Takes the members and their addresses from another node, for the next start.
     *
     * @throws IllegalStateException when the broker is not stopped, or that node does not know this one as a member
     */
    void updateMembers(String controlAddress);

    /**
     * The metadata on the disk of this node.
     *
     * @throws IllegalStateException when the broker is not stopped
     */
    ClusterImage storedMetadata();

    /** As {@link NodeControl#forceBoot}. The next start also forgets a node. */
    void forgetOffline(NodeName node);

    /**
     * Lets the next process use the data of this node under another name.
     *
     * @throws IllegalStateException says what stands in the way
     */
    void rename(NodeName newName);

    /**
     * A node that counts this one as a member has asked for {@link #majorityReport} or {@link #peerReport}.
     *
     * @param controlAddress its address, as host:port; null if it does not say
     */
    void onPeerRequest(NodeName node, String clusterId, @Nullable String controlAddress);

    /**
     * What this node's cluster knows of another node.
     *
     * @throws IllegalStateException when this node does not serve with a majority
     */
    MajorityReport majorityReport(NodeName requester);

    /** What this process knows of another node, in any state. */
    PeerStartupReport peerReport(NodeName requester);

    /** The report of this node's last forced start, or of its last return after one. */
    ForceBootReport forceBootReport();
}
