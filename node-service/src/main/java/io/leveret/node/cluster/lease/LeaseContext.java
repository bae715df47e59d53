package io.leveret.node.cluster.lease;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The metadata and the links of a node, as far as the lease protocol needs them. Thread-safe. */
interface LeaseContext {
    /** What is known about the process of another node. */
    enum PeerState {
        LIVE,
        /** Recorded as down. It may still be running behind a partition. */
        DOWN,
        /** Its host refuses connections to it. */
        EXITED
    }

    NodeName localNode();

    /** The Raft voters according to this node's log. */
    Set<NodeName> voters();

    /** The other nodes that accept clients. */
    Map<NodeName, PeerState> brokers();

    /** Whether all members grant leases. */
    boolean isLeaseEnabled();

    /** Whether they did so before this process started. A broker that has not learned it since has paused by now. */
    boolean wasLeaseEnabledAtStart();

    /** Whether this process has caught up with a majority. Until then it may lack entries that it applied before a restart. */
    boolean hasCaughtUp();

    /** The last log entry that changed this node's definitions. It is updated before the change becomes visible. */
    LogPosition definitionsVersion();

    /** Completes when this node has applied the entry, and fails if it cannot reach a majority. */
    CompletionStage<?> whenApplied(LogPosition position);

    /** Sends a request over the link. The stage never fails, and completes on the protocol's executor. */
    CompletionStage<PeerResponse> send(NodeName peer, PeerServiceId service, ByteBuffer request, long timeoutNanos);
}
