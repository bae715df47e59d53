package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;

/** The result of a probe: whether a node would accept a link with this one. */
public sealed interface PeerProbeResult {
    record Accepted(NodeName peer) implements PeerProbeResult {}

    record Refused(String peer, PeerRefusal reason) implements PeerProbeResult {}

    /** The other node did not respond in the link protocol. */
    record Unreachable(String reason) implements PeerProbeResult {}
}
