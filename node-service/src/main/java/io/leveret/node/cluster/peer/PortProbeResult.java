package io.leveret.node.cluster.peer;

/** Result of a TCP probe, which connects and immediately disconnects. */
enum PortProbeResult {
    CONNECTED,
    /** The host reported that nothing is listening on the port. */
    REFUSED,
    /** The host did not respond, or its address is unknown. */
    UNKNOWN
}
