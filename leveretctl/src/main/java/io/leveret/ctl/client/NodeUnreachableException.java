package io.leveret.ctl.client;

/** Thrown when the node does not respond, or rejects the secret. */
public final class NodeUnreachableException extends RuntimeException {
    NodeUnreachableException(NodeAddress address, String cause) {
        super(buildMessage(address, cause), null, false, false);
    }

    private static String buildMessage(NodeAddress address, String cause) {
        String node = address.node();
        return String.join(
                "\n",
                "Error: unable to perform an operation on node '" + node
                        + "'. Please see diagnostics information and suggestions below.",
                "",
                "Most common reasons for this are:",
                "",
                " * Target node is unreachable (e.g. due to hostname resolution, TCP connection or firewall issues)",
                " * CLI tool fails to authenticate with the server (e.g. due to CLI tool's secret not matching that of"
                        + " the server)",
                " * Target node is not running",
                "",
                "DIAGNOSTICS",
                "===========",
                "",
                "attempted to contact: [" + node + "]",
                "",
                node + ":",
                "  * control API at " + address.host() + ":" + address.port() + ": " + cause,
                "  * suggestion: start the node",
                "");
    }
}
