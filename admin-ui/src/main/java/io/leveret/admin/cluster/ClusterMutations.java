package io.leveret.admin.cluster;

import io.leveret.model.view.NamedView;
import org.jspecify.annotations.Nullable;

/** Builds the changes of the whole cluster, for the API and the management UI. */
public final class ClusterMutations {
    private ClusterMutations() {}

    /** Distributes the leaders of queues evenly over the nodes. @param by {@code number} or {@code load}; null for the former */
    public static Mutation rebalance(@Nullable String by) {
        ControlPath path = ControlPath.of("rebalance", "queues");
        return Mutation.act(
                "rebalance",
                new Mutation.Subject("queues", "", "all", null),
                "POST",
                by == null ? path : path.with("by", by),
                null);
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
