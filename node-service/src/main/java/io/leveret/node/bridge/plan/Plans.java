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
 * The result of planning: the bridges that the cluster should have, and the reasons why others could not be planned.
 * All nodes plan from the same stored definitions, so a failure must be confined to its own bridge. Not thread-safe.
 */
public final class Plans {
    /**
     * The shovel, queue or exchange for which bridges are planned.
     *
     * @param task the bridge's task name, or the common prefix of several
     * @param kind a description such as {@code shovel}
     * @param upstream the upstream of a federation link; empty for other bridges, and if the subject covers all links
     *     of a queue or exchange
     */
    public record Subject(String task, String kind, String vhost, String name, String upstream) {
        public Subject(String task, String kind, VhostName vhost, String name) {
            this(task, kind, vhost.value(), name, "");
        }

        public BridgePlan.Kind bridgeKind() {
            return Stream.of(BridgePlan.Kind.values())
                    .filter(candidate -> kind.startsWith(candidate.lowerCaseName()))
                    .findFirst()
                    .orElse(BridgePlan.Kind.SHOVEL);
        }

        public String displayName() {
            return "the " + kind + " '" + name + "'" + (vhost.isEmpty() ? "" : " in vhost '" + vhost + "'")
                    + (upstream.isEmpty() ? "" : " with upstream '" + upstream + "'");
        }
    }

    /** A planning failure, with a reason for operators. The cause is null if the definition is merely invalid. */
    public record Failure(
            Subject subject, String reason, @Nullable Throwable cause) {}

    /** Adds the bridge plans for one {@link Subject}. */
    @FunctionalInterface
    public interface PlanningStep {
        /** @throws BridgeException if the subject cannot be planned */
        void run() throws BridgeException;
    }

    private final Map<String, BridgePlan> byTask = new TreeMap<>();
    private final Map<String, Failure> failures = new TreeMap<>();

    /** The task names of the bridges that are suspended until their vhost becomes active. */
    private final Set<String> suspendedTasks = new HashSet<>();

    /** Runs the given planners, and collects their plans. */
    public static Plans of(ClusterImage image, List<? extends Planner> planners) {
        Plans plans = new Plans();
        for (Planner planner : planners) {
            // The empty task prefix matches every bridge, because a planner that throws may affect any of them.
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

    /** Returns whether the bridge must not run, because its vhost is passive or a switchover is in progress. */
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

    /** Runs one planning step. An exception is recorded as a failure of the subject, and is not rethrown. */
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

    /** Adds a plan. Must be called from within {@link #tryPlan}. */
    public void add(String task, BridgePlan plan) {
        // These getters are lazy. Call them now, so that any exception is recorded as a planning failure.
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

    /** Returns whether the bridge is only suspended or failed to plan, in which case its source queue must be kept. */
    public boolean mayStillBeNeeded(String task) {
        return suspendedTasks.contains(task) || failures.keySet().stream().anyMatch(task::startsWith);
    }
}
