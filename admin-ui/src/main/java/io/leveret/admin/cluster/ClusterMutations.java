package io.leveret.admin.cluster;

import io.leveret.model.view.NamedView;
import org.jspecify.annotations.Nullable;

/** Builds the changes of the whole cluster, for the API and the management UI. */
public final class ClusterMutations {
    private ClusterMutations() {}

    /** Distributes the replicas and leaders of queues evenly over the nodes. @param by {@code number} or {@code load}; null for the former */
    public static Mutation rebalance(@Nullable String by, boolean isLeadersOnly) {
        return Mutation.act(
                "rebalance",
                new Mutation.Subject("queues", "", "all", null),
                "POST",
                rebalancePath("queues", by, isLeadersOnly),
                null);
    }

    /** Where to read what {@link #rebalance} would do. */
    public static ControlPath rebalancePlan(@Nullable String by, boolean isLeadersOnly) {
        return rebalancePath("plan", by, isLeadersOnly);
    }

    private static ControlPath rebalancePath(String last, @Nullable String by, boolean isLeadersOnly) {
        ControlPath path = ControlPath.of("rebalance", last);
        ControlPath weighed = by == null ? path : path.with("by", by);
        return isLeadersOnly ? weighed.with("leaders-only", "true") : weighed;
    }

    public static Mutation rename(String name) {
        return Mutation.put("cluster name", "", name, ControlPath.of("cluster-name"), new NamedView(name));
    }

    /** Switches a feature flag on. */
    public static Mutation enableFeature(String name) {
        return Mutation.act(
                "enable",
                new Mutation.Subject("feature flag", "", name, null),
                "PUT",
                ControlPath.of("feature-flags", name, "enable"),
                null);
    }
}
