package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;

/** The result of a probe: whether a node would accept a link with this one. */
public sealed interface PeerProbeResult {
    /** The other node would accept this one. */
    record Accepted(NodeName peer) implements PeerProbeResult {}

    record Refused(String peer, PeerRefusal reason) implements PeerProbeResult {}

    /** There was no answer in the link format. */
    record Unreachable(String reason) implements PeerProbeResult {}
}
