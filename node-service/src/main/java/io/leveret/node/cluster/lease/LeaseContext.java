package io.leveret.node.cluster.lease;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Gives the routing lease protocol access to the node's metadata and its peers. Thread-safe. */
interface LeaseContext {
    /** The known state of another node's process. */
    enum PeerState {
        LIVE,
        /** The metadata records the node as down, but it may still be running behind a network partition. */
        DOWN,
        /** The process has exited: its host refuses connections to its port. */
        EXITED
    }

    NodeName localNode();

    /** The Raft voters according to this node's log. */
    Set<NodeName> voters();

    /** The other nodes that accept clients. */
    Map<NodeName, PeerState> brokers();

    /** Whether all members support granting leases. */
    boolean isLeaseEnabled();

    /** Whether leases were enabled before this process started. If so, no node can still be routing without one. */
    boolean wasLeaseEnabledAtStart();

    /** Whether this node has caught up with a majority since it started. Until then its state may be outdated. */
    boolean hasCaughtUp();

    /** Returns the position of the last log entry that changed the definitions. Set before the change is visible. */
    LogPosition definitionsVersion();

    /** Completes when this node has applied the entry. Fails if a majority is unreachable. */
    CompletionStage<?> whenApplied(LogPosition position);

    /** Sends a request to a peer. The stage never fails, and completes on the executor of the service's user. */
    CompletionStage<PeerResponse> send(NodeName peer, PeerServiceId service, ByteBuffer request, long timeoutNanos);

    /** Like {@link #send}, for a renewal over the Raft connection, which involves no event loop on either node. */
    CompletionStage<PeerResponse> sendOverRaft(NodeName voter, ByteBuffer request);
}
