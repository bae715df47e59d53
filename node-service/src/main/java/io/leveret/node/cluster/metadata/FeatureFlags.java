package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.InternalState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when feature flags can be enabled. Each process announces the features that it supports. A flag is
 * enabled once all members have announced it, and is never disabled. Announcements and flags are both stored in the
 * {@link InternalState}.
 *
 * <p>An announcement is valid only until the node restarts, because it may then run an older release. Deterministic.
 */
public record FeatureFlags(ClusterImage image) {
    /** Returns the change that enables a flag. */
    public static DefinitionChange changeToEnable(String flag) {
        return new DefinitionChange.SetFeatureFlag(flag, true);
    }

    /** Returns the stored flags in sorted order, including any that this release does not support. */
    public List<String> enabledFlags() {
        return List.copyOf(state().featureFlags());
    }

    /** Returns the members that have not announced the feature. A stopped node's last announcement still counts. */
    public List<NodeName> nodesLacking(Feature feature) {
        return Stream.concat(image.nodes().keySet().stream(), image.addresses().keySet().stream())
                .distinct()
                .filter(node -> releaseOf(node)
                        .filter(release -> release.features().contains(feature.flag()))
                        .isEmpty())
                .toList();
    }

    /** Whether a member is known to run a release that lacks the feature. False while a new cluster is forming. */
    public boolean isUnsupported(Feature feature) {
        return !image.isEnabled(feature) && nodesLacking(feature).stream().anyMatch(node -> version(node) != null);
    }

    /** Returns the version that the node last ran, or null if it has not announced one. */
    public @Nullable String version(NodeName node) {
        return releaseOf(node).map(InternalState.Release::version).orElse(null);
    }

    /**
     * What a node announces besides its features.
     *
     * @param mirrorsSessions null if the node does not serve MQTT
     */
    public record Announcement(
            String version, @Nullable String zone, @Nullable Boolean mirrorsSessions) {}

    /** Returns the announcement and flag changes to propose. Empty unless the metadata lists this process's boot. */
    public List<DefinitionChange> changesToPropose(NodeName self, long boot, Announcement own) {
        ClusterNode localNode = image.node(self);
        if (localNode == null || localNode.boot() != boot) {
            return List.of();
        }
        String storedZone = image.isEnabled(Feature.REPLICA_PLACEMENT) ? own.zone() : null;
        if (releaseOf(self)
                .filter(release -> Objects.equals(release.zone(), storedZone))
                .isEmpty()) {
            return List.of(new DefinitionChange.SetRelease(
                    self.value(),
                    new InternalState.Release(
                            own.version(), boot, Feature.flags(), storedZone, own.mirrorsSessions())));
        }
        List<DefinitionChange> changes = new ArrayList<>();
        for (Feature feature : Feature.values()) {
            // Older nodes do not know levels, so a flag is stored even if its feature is already enabled.
            if (!state().featureFlags().contains(feature.flag())
                    && nodesLacking(feature).isEmpty()) {
                changes.add(changeToEnable(feature.flag()));
            }
        }
        for (String name : state().releases().keySet()) {
            if (image.nodes().keySet().stream().noneMatch(node -> node.value().equals(name))) {
                changes.add(new DefinitionChange.SetRelease(name, null));
            }
        }
        return changes;
    }

    private Optional<InternalState.Release> releaseOf(NodeName name) {
        ClusterNode node = image.node(name);
        return Optional.ofNullable(state().releases().get(name.value()))
                .filter(release -> node != null && release.boot() == node.boot());
    }

    private InternalState state() {
        return image.definitions().internal();
    }
}
