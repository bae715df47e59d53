package io.leveret.model.view;

import java.util.List;
import java.util.stream.Collectors;

/** The inter-node ports of node {@code to} that node {@code from} cannot reach, all for the same reason. */
public record UnreachablePorts(String from, String to, String host, List<Port> ports, String reason) {
    /** One port. {@code protocol} is {@code link}, {@code Raft}, {@code Hazelcast} or {@code control API}. */
    public record Port(String protocol, int port) {}

    /** Returns a one-line description for the log and for cluster_status. */
    public String describe() {
        return from + " cannot reach " + to + " at " + host + (ports.size() == 1 ? ", port " : ", ports ")
                + ports.stream()
                        .map(port -> port.port + " (" + port.protocol + ")")
                        .collect(Collectors.joining(", "))
                + ": " + reason;
    }
}
