package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The broker's own state within the definitions. It is only modified by {@link DefinitionChange.Internal} changes, and
 * never appears in listings, exports or events of parameters. Immutable.
 *
 * @param featureFlags the stored flags, including those that are unknown to this release
 * @param level derived from the flags
 * @param releases the release that each node has announced, by node name
 * @param migration null if no migration is in progress
 * @param vhostSettings the settings of the vhosts for which any were ever set
 * @param replications the state of the vhosts that belong to a pair of an active and a passive cluster
 */
public record InternalState(
        TreePSet<String> featureFlags,
        Feature.Level level,
        TreePMap<String, Release> releases,
        @Nullable Migration migration,
        TreePMap<VhostName, VhostSettings> vhostSettings,
        TreePMap<VhostName, VhostReplicationState> replications) {
    static final InternalState EMPTY = new InternalState(
            TreePSet.empty(), Feature.Level.NONE, TreePMap.empty(), null, TreePMap.empty(), TreePMap.empty());

    /**
     * The release that a node process runs, the feature flags that it supports, and its availability zone, if any.
     *
     * @param mirrorsSessions its value of {@link SessionMirroringRules#SETTING}, or null if it does not serve MQTT
     */
    public record Release(
            String version,
            long boot,
            List<String> features,
            @Nullable String zone,
            @Nullable Boolean mirrorsSessions) {
        public Release(String version, long boot, List<String> features, @Nullable String zone) {
            this(version, boot, features, zone, null);
        }
    }

    boolean isEnabled(Feature feature) {
        return feature.isEnabled(level, featureFlags);
    }

    InternalState withFlag(String flag, boolean isEnabled) {
        TreePSet<String> flags = isEnabled ? featureFlags.plus(flag) : featureFlags.minus(flag);
        return new InternalState(flags, Feature.levelOf(flags), releases, migration, vhostSettings, replications);
    }

    InternalState withRelease(String node, @Nullable Release release) {
        return new InternalState(
                featureFlags, level, update(releases, node, release), migration, vhostSettings, replications);
    }

    InternalState withMigration(@Nullable Migration newMigration) {
        return new InternalState(featureFlags, level, releases, newMigration, vhostSettings, replications);
    }

    InternalState withSettings(VhostName vhost, @Nullable VhostSettings settings) {
        return new InternalState(
                featureFlags, level, releases, migration, update(vhostSettings, vhost, settings), replications);
    }

    InternalState withReplication(VhostName vhost, @Nullable VhostReplicationState replication) {
        return new InternalState(
                featureFlags, level, releases, migration, vhostSettings, update(replications, vhost, replication));
    }

    private static <K, V> TreePMap<K, V> update(TreePMap<K, V> map, K key, @Nullable V value) {
        return value == null ? map.minus(key) : map.plus(key, value);
    }
}
