package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * What the broker keeps for itself. Only the changes of {@link DefinitionChange.Internal} edit it. No list, export or event of
 * parameters has it. Immutable; any thread.
 *
 * @param featureFlags those that are on, also if this release does not know them
 * @param releases what each node has announced, by the name of the node
 * @param migration null when none is under way
 * @param vhostSettings of the vhosts for which any were ever set
 * @param replications of the vhosts that belong to a pair of an active and a passive cluster
 */
public record InternalState(
        TreePSet<String> featureFlags,
        TreePMap<String, Release> releases,
        @Nullable Migration migration,
        TreePMap<VhostName, VhostSettings> vhostSettings,
        TreePMap<VhostName, VhostReplicationState> replications) {
    static final InternalState EMPTY =
            new InternalState(TreePSet.empty(), TreePMap.empty(), null, TreePMap.empty(), TreePMap.empty());

    /** The release that a node runs in one boot, the feature flags that it knows, and its zone, if it has one. */
    public record Release(
            String version,
            long boot,
            List<String> features,
            @Nullable String zone) {}

    InternalState withFlag(String flag, boolean isEnabled) {
        return new InternalState(
                isEnabled ? featureFlags.plus(flag) : featureFlags.minus(flag),
                releases,
                migration,
                vhostSettings,
                replications);
    }

    InternalState withRelease(String node, @Nullable Release release) {
        return new InternalState(
                featureFlags, putOrRemove(releases, node, release), migration, vhostSettings, replications);
    }

    InternalState withMigration(@Nullable Migration newMigration) {
        return new InternalState(featureFlags, releases, newMigration, vhostSettings, replications);
    }

    InternalState withSettings(VhostName vhost, @Nullable VhostSettings settings) {
        return new InternalState(
                featureFlags, releases, migration, putOrRemove(vhostSettings, vhost, settings), replications);
    }

    InternalState withReplication(VhostName vhost, @Nullable VhostReplicationState replication) {
        return new InternalState(
                featureFlags, releases, migration, vhostSettings, putOrRemove(replications, vhost, replication));
    }

    private static <K, V> TreePMap<K, V> putOrRemove(TreePMap<K, V> map, K key, @Nullable V value) {
        return value == null ? map.minus(key) : map.plus(key, value);
    }
}
