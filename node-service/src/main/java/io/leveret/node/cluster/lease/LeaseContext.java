package io.leveret.node.cluster.lease;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The lease protocol's view of a node's metadata and links. Thread-safe. */
interface LeaseContext {
    /** The known state of another node's process. */
    enum PeerState {
        LIVE,
        /** Recorded as down. It may still be running behind a partition. */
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

    /** Whether leases were enabled before this process started. Any broker unaware of that has paused by now. */
    boolean wasLeaseEnabledAtStart();

    /** Whether this process has caught up with a majority. Until then it may lack entries that it applied before a restart. */
    boolean hasCaughtUp();

    /** The last log entry that changed this node's definitions. It is updated before the change becomes visible. */
    LogPosition definitionsVersion();

    /** Completes when this node has applied the entry. Fails if a majority is unreachable. */
    CompletionStage<?> whenApplied(LogPosition position);

    /** Sends a request over the link. The stage never fails, and completes on the protocol's executor. */
    CompletionStage<PeerResponse> send(NodeName peer, PeerServiceId service, ByteBuffer request, long timeoutNanos);
}
