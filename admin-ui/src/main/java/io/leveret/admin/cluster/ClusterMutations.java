package io.leveret.admin.cluster;

import io.leveret.model.view.NamedView;
import org.jspecify.annotations.Nullable;

/** Builds cluster-wide mutations for the HTTP API and the management UI. */
public final class ClusterMutations {
    private ClusterMutations() {}

    /** Balances queue replicas and leaders across the nodes, by {@code number} (the default) or by {@code load}. */
    public static Mutation rebalance(@Nullable String criterion, boolean leadersOnly) {
        return Mutation.action(
                "rebalance",
                new Mutation.Subject("queues", "", "all", null),
                "POST",
                rebalancePath("queues", criterion, leadersOnly),
                null);
    }

    /** Returns the path that previews the result of {@link #rebalance}. */
    public static ControlPath rebalancePlan(@Nullable String criterion, boolean leadersOnly) {
        return rebalancePath("plan", criterion, leadersOnly);
    }

    private static ControlPath rebalancePath(String lastSegment, @Nullable String criterion, boolean leadersOnly) {
        ControlPath path = ControlPath.of("rebalance", lastSegment);
        ControlPath withCriterion = criterion == null ? path : path.with("by", criterion);
        return leadersOnly ? withCriterion.with("leaders-only", "true") : withCriterion;
    }

    public static Mutation rename(String name) {
        return Mutation.put("cluster name", "", name, ControlPath.of("cluster-name"), new NamedView(name));
    }

    public static Mutation enableFeature(String name) {
        return Mutation.action(
                "enable",
                new Mutation.Subject("feature flag", "", name, null),
                "PUT",
                ControlPath.of("feature-flags", name, "enable"),
                null);
    }
}
