package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.InternalState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The feature flags in an image. Each process announces the features that it knows. A flag is switched on when all
 * members have announced it, and never off. Both are part of the {@link InternalState}.
 *
 * <p>An announcement counts for one boot, because the next one may run an older release. Pure.
 */
public record FeatureFlags(ClusterImage image) {
    /** The change that switches a flag on. */
    public static DefinitionChange changeToEnable(String flag) {
        return new DefinitionChange.SetFeatureFlag(flag, true);
    }

    /** Whether the feature may be used. */
    public boolean isEnabled(Feature feature) {
        return state().featureFlags().contains(feature.flag());
    }

    /** The flags that are on, sorted; also those that this release does not know. */
    public List<String> enabledFlags() {
        return List.copyOf(state().featureFlags());
    }

    /** The members that keep a flag off. One that is down counts as it ran last. */
    public List<NodeName> nodesLacking(Feature feature) {
        return Stream.concat(image.nodes().keySet().stream(), image.addresses().keySet().stream())
                .distinct()
                .filter(node -> announcedRelease(node)
                        .filter(release -> release.features().contains(feature.flag()))
                        .isEmpty())
                .toList();
    }

    /** The version that the node ran last; null when it has not said so. */
    public @Nullable String version(NodeName node) {
        return announcedRelease(node).map(InternalState.Release::version).orElse(null);
    }

    /** What this process should propose now; nothing unless it is the recorded boot of its node. */
    public List<DefinitionChange> changesToPropose(NodeName self, long boot, String version, @Nullable String zone) {
        ClusterNode localNode = image.node(self);
        if (localNode == null || localNode.boot() != boot) {
            return List.of();
        }
        if (!isAnnounced(self, zone)) {
            return List.of(new DefinitionChange.SetRelease(
                    self.value(), new InternalState.Release(version, boot, Feature.flags(), zoneIfSupported(zone))));
        }
        List<DefinitionChange> changes = new ArrayList<>();
        for (Feature feature : Feature.values()) {
            if (!isEnabled(feature) && nodesLacking(feature).isEmpty()) {
                changes.add(changeToEnable(feature.flag()));
            }
        }
        for (String each : state().releases().keySet()) {
            if (image.nodes().keySet().stream().noneMatch(node -> node.value().equals(each))) {
                changes.add(new DefinitionChange.SetRelease(each, null));
            }
        }
        return changes;
    }

    /** Whether the node's recorded boot has announced all that it may. */
    public boolean isAnnounced(NodeName node, @Nullable String zone) {
        return announcedRelease(node)
                .filter(release -> Objects.equals(release.zone(), zoneIfSupported(zone)))
                .isPresent();
    }

    private @Nullable String zoneIfSupported(@Nullable String zone) {
        return isEnabled(Feature.REPLICA_PLACEMENT) ? zone : null;
    }

    private Optional<InternalState.Release> announcedRelease(NodeName name) {
        ClusterNode node = image.node(name);
        return Optional.ofNullable(state().releases().get(name.value()))
                .filter(release -> node != null && release.boot() == node.boot());
    }

    private InternalState state() {
        return image.definitions().internal();
    }
}
