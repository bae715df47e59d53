package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.ProblemKind;
import java.util.List;
import java.util.function.DoubleSupplier;

/**
 * Reports that this node is close to the limit of its memory for MQTT clients and their sessions.
 *
 * @param usage the share of that memory which is in use
 */
public record MqttSessionProblems(NodeName node, DoubleSupplier usage) implements ProblemSource {
    /** Above the share at which sessions that hold nothing are evicted. */
    private static final int MAX_PERCENT = 90;

    @Override
    public List<Finding> find() {
        long percent = (long) (100 * usage.getAsDouble());
        if (percent < MAX_PERCENT) {
            return List.of();
        }
        String evidence = "Connected clients and stored sessions use " + percent + "% of their share of the heap. "
                + (percent < 100 ? "At 100%, new client ids are refused." : "New client ids are refused.");
        return List.of(Finding.ofNode(ProblemKind.MQTT_SESSIONS_RUNNING_OUT, node, evidence)
                .weight(percent));
    }
}
