package io.leveret.node.cluster.peer;

/** What became of a connection that was closed as soon as it was open. */
enum PortProbeResult {
    CONNECTED,
    /** The machine says that nobody listens on the port. */
    REFUSED,
    /** Nobody answered, or the address is not known. */
    UNKNOWN
}
