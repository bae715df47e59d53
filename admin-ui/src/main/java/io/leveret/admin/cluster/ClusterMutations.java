package io.leveret.admin.cluster;

import io.leveret.model.view.NamedView;
import org.jspecify.annotations.Nullable;

/** Builds the changes of the whole cluster, for the API and the management UI. */
public final class ClusterMutations {
    private ClusterMutations() {}

    /** Distributes the replicas and leaders of queues evenly over the nodes. @param criterion {@code number} or {@code load}; null for the former */
    public static Mutation rebalance(@Nullable String criterion, boolean isLeadersOnly) {
        return Mutation.action(
                "rebalance",
                new Mutation.Subject("queues", "", "all", null),
                "POST",
                rebalancePath("queues", criterion, isLeadersOnly),
                null);
    }

    /** Where to read what {@link #rebalance} would do. */
    public static ControlPath rebalancePlan(@Nullable String criterion, boolean isLeadersOnly) {
        return rebalancePath("plan", criterion, isLeadersOnly);
    }

    private static ControlPath rebalancePath(String lastSegment, @Nullable String criterion, boolean isLeadersOnly) {
        ControlPath path = ControlPath.of("rebalance", lastSegment);
        ControlPath withCriterion = criterion == null ? path : path.with("by", criterion);
        return isLeadersOnly ? withCriterion.with("leaders-only", "true") : withCriterion;
    }

    public static Mutation rename(String name) {
        return Mutation.put("cluster name", "", name, ControlPath.of("cluster-name"), new NamedView(name));
    }

    /** Switches a feature flag on. */
    public static Mutation enableFeature(String name) {
        return Mutation.action(
                "enable",
                new Mutation.Subject("feature flag", "", name, null),
                "PUT",
                ControlPath.of("feature-flags", name, "enable"),
                null);
    }
}
