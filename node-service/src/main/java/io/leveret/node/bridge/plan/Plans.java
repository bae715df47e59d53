package io.leveret.node.bridge.plan;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.runtime.FaultIsolation;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bridges that the cluster should have, and those that cannot be planned, with the reasons. All nodes plan from the
 * same stored definitions, so a fault must end with its bridge. One thread.
 */
public final class Plans {
    /**
     * What bridges are planned for.
     *
     * @param task the task of the bridge, or the start of the tasks of several
     * @param kind such as {@code shovel}
     * @param upstream of a federation link; empty for other bridges, and for all links of a queue or an exchange
     */
    public record Subject(String task, String kind, String vhost, String name, String upstream) {
        public Subject(String task, String kind, VhostName vhost, String name) {
            this(task, kind, vhost.value(), name, "");
        }

        public BridgePlan.Kind bridgeKind() {
            return Stream.of(BridgePlan.Kind.values())
                    .filter(each -> kind.startsWith(each.lowerCaseName()))
                    .findFirst()
                    .orElse(BridgePlan.Kind.SHOVEL);
        }

        public String displayName() {
            return "the " + kind + " '" + name + "'" + (vhost.isEmpty() ? "" : " in vhost '" + vhost + "'")
                    + (upstream.isEmpty() ? "" : " with upstream '" + upstream + "'");
        }
    }

    /**
     * @param reason for operators
     * @param cause for the log; null when the definition is simply not valid
     */
    public record Failure(
            Subject subject, String reason, @Nullable Throwable cause) {}

    /** Adds the plans for one subject. */
    @FunctionalInterface
    public interface PlanningStep {
        /** @throws BridgeException with the reason why there is no plan */
        void run() throws BridgeException;
    }

    private final Map<String, BridgePlan> byTask = new TreeMap<>();
    private final Map<String, Failure> failures = new TreeMap<>();

    /** Tasks that wait for the promotion of a vhost. */
    private final Set<String> suspendedTasks = new HashSet<>();

    /** What these planners want. */
    public static Plans of(ClusterImage image, List<? extends Planner> planners) {
        Plans plans = new Plans();
        for (Planner planner : planners) {
            // Nobody knows which tasks it would have had, and all begin with the empty text.
            Subject plannerSubject =
                    new Subject("", "planner", "", planner.getClass().getSimpleName(), "");
            plans.tryPlan(plannerSubject, () -> planner.plan(image, plans));
        }
        plans.byTask.forEach((task, plan) -> {
            if (isSuspended(plan, image.definitions())) {
                plans.suspendedTasks.add(task);
            }
        });
        plans.byTask.keySet().removeAll(plans.suspendedTasks);
        return plans;
    }

    /** A bridge must not run in both clusters of a pair, nor publish during a switchover. */
    private static boolean isSuspended(BridgePlan plan, DefinitionsImage image) {
        return image.role(plan.label().vhost()) != VhostReplicationState.Role.ACTIVE
                || plan.target().addresses().stream()
                        .anyMatch(address -> address.isLocal() && isYielding(address.vhostName(), image));
    }

    private static boolean isYielding(String vhost, DefinitionsImage image) {
        return image.internal().replications().entrySet().stream()
                .anyMatch(entry -> entry.getKey().value().equals(vhost)
                        && entry.getValue().role() == VhostReplicationState.Role.YIELDING);
    }

    /** Plans for a subject. If that throws, the subject has failed, and planning goes on with the others. */
    public void tryPlan(Subject subject, PlanningStep step) {
        Throwable error = FaultIsolation.runCatching(() -> {
            try {
                step.run();
            } catch (BridgeException e) {
                recordFailure(subject, String.valueOf(e.getMessage()));
            }
        });
        if (error != null) {
            failures.put(subject.task(), new Failure(subject, FaultIsolation.describe(error), error));
        }
    }

    /** Called inside {@link #tryPlan}. */
    public void add(String task, BridgePlan plan) {
        // A plan derives these on demand. If it cannot, that should show here.
        plan.source();
        plan.target();
        plan.colocatedQueue();
        byTask.put(task, plan);
    }

    public void recordFailure(Subject subject, String reason) {
        failures.put(subject.task(), new Failure(subject, reason, null));
    }

    public Map<String, BridgePlan> byTask() {
        return Collections.unmodifiableMap(byTask);
    }

    public Collection<Failure> failures() {
        return Collections.unmodifiableCollection(failures.values());
    }

    /** Whether a task without a plan may still be wanted. What it has at its source must stay then. */
    public boolean mayStillBeNeeded(String task) {
        return suspendedTasks.contains(task) || failures.keySet().stream().anyMatch(task::startsWith);
    }
}
