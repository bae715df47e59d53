package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ProblemKind;
import io.leveret.node.broker.diagnosis.DiagnosisFormat;
import io.leveret.node.clients.AcceptLimit;
import io.leveret.node.control.spi.ConnectionUsage;
import java.util.List;
import java.util.stream.Stream;

/** Reports that this node is close to the limit of its client sockets, or of its connections. */
public record SocketProblems(NodeName node, AcceptLimit sockets, ConnectionUsage connections) implements ProblemSource {
    /** The share of a limit above which it is reported. */
    public static final double MAX_USAGE = 0.8;

    @Override
    public List<Finding> find() {
        // The same node counts once, so the limit with the higher usage is shown.
        return Stream.concat(
                        check(sockets.count(), sockets.limit(), "the limit of open files"),
                        check(connections.open().getAsInt(), connections.max(), "connection_max"))
                .toList();
    }

    private Stream<Finding> check(long used, long limit, String setting) {
        if (limit <= 0 || used <= limit * MAX_USAGE) {
            return Stream.empty();
        }
        String evidence = "It has " + DiagnosisFormat.count(used, "client connection") + ", and " + setting + " allows "
                + DiagnosisFormat.count(limit, "connection") + (used < limit ? "." : ". No more clients can connect.");
        String advice = "Find and close leaked connections, or raise " + setting + " and restart the node.";
        return Stream.of(Finding.ofNode(ProblemKind.SOCKETS_RUNNING_OUT, node, evidence)
                .weight(100 * used / limit)
                .nextStep(NextStep.run(advice, "list_connections", "node", "user", "peer_host", "name")));
    }
}
