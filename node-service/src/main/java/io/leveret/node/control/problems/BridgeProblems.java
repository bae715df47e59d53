package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.broker.diagnosis.DiagnosisFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports this node's shovels, federation links and migration bridges that are down or blocked, and the definitions that
 * cannot run anywhere. The reason of a finding is the kind of bridge.
 *
 * @param alarm returns the kind of the alarm that blocks this cluster's publishers, or null if there is none
 */
public record BridgeProblems(NodeName node, BridgeManager bridges, Supplier<@Nullable ProblemKind> alarm)
        implements ProblemSource {
    @Override
    public List<Finding> find() {
        List<Finding> findings = new ArrayList<>();
        for (BridgeManager.RunningBridge bridge : bridges.localBridges()) {
            if (bridge.progress().isDown()) {
                findings.add(down(bridge));
            } else if (bridge.progress().isBlocked()) {
                findings.add(blocked(bridge));
            }
        }
        bridges.planningFailures().forEach(failure -> findings.add(invalid(failure)));
        return findings;
    }

    private Finding down(BridgeManager.RunningBridge bridge) {
        BridgePlan plan = bridge.plan();
        BridgePlan.Label label = plan.label();
        String advice = ProblemKind.BRIDGE_DOWN.nextStep();
        NextStep step = label.kind() == BridgePlan.Kind.SHOVEL && !plan.isNodeLocal()
                ? NextStep.runOn(
                        advice
                                + (plan.reconnectSeconds() == 0
                                        ? " Without a reconnect delay, the shovel then needs a restart."
                                        : " A restart retries immediately."),
                        label.vhost().value(),
                        label.name(),
                        "restart_shovel")
                : showStatus(advice, label.kind());
        return finding(
                        ProblemKind.BRIDGE_DOWN,
                        bridge,
                        "is down: " + bridge.progress().reason())
                .nextStep(step);
    }

    private Finding blocked(BridgeManager.RunningBridge bridge) {
        BrokerAddress target = bridge.progress().target();
        String reason = bridge.progress().reason();
        String state = "cannot publish, and holds " + DiagnosisFormat.count(bridge.unackedCount(), "message") + ": "
                + (reason == null ? "the destination blocks publishers, as during an alarm" : reason);
        String advice = ProblemKind.BRIDGE_BLOCKED.nextStep()
                + " The source requeues the held messages at its consumer timeout.";
        return finding(ProblemKind.BRIDGE_BLOCKED, bridge, state)
                .weight(bridge.unackedCount())
                .nextStep(showStatus(advice, bridge.plan().label().kind()))
                .causedBy(target != null && target.isLocal() ? alarm.get() : null);
    }

    private Finding finding(ProblemKind kind, BridgeManager.RunningBridge bridge, String state) {
        BridgePlan.Label label = bridge.plan().label();
        String evidence = "On " + node + ", " + bridge.plan().displayName() + " " + state + ".";
        return Finding.of(
                        kind, ObjectType.BRIDGE, label.vhost().value(), name(label.name(), label.upstream()), evidence)
                .reason(label.kind().lowerCaseName())
                .since(bridge.progress().troubleSinceMillis());
    }

    private static Finding invalid(Plans.Failure failure) {
        Plans.Subject subject = failure.subject();
        return Finding.of(
                        ProblemKind.BRIDGE_DOWN,
                        ObjectType.BRIDGE,
                        subject.vhost().isEmpty() ? null : subject.vhost(),
                        name(subject.name(), subject.upstream()),
                        "No node can run " + subject.displayName() + ": " + failure.reason() + ".")
                .reason(subject.bridgeKind().lowerCaseName())
                .nextStep(showStatus("Correct or delete the definition.", subject.bridgeKind()));
    }

    /** Includes the upstream, because a federated queue or exchange has a link for each. */
    private static String name(String name, String upstream) {
        return upstream.isEmpty() ? name : name + " from " + upstream;
    }

    private static NextStep showStatus(String advice, BridgePlan.Kind kind) {
        return switch (kind) {
            case SHOVEL -> NextStep.run(advice, "shovel_status");
            case FEDERATION -> NextStep.run(advice, "federation_status");
            case MIGRATION -> NextStep.run(advice, "migrate", "status");
        };
    }
}
