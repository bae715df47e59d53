package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The feature flags in an image. Each process announces the features that it knows. A flag is switched on when all
 * members have announced it, and never off. Both are hidden global parameters, which every release can apply and store.
 *
 * <p>An announcement counts for one boot, because the next one may run an older release. Pure.
 */
public record FeatureFlags(ClusterImage image) {
    private static final String FLAG = "leveret-feature:";
    private static final String RELEASE = "leveret-release:";
    private static final String VERSION = "version";
    private static final String BOOT = "boot";
    private static final String FEATURES = "features";

    /** Whether a global parameter is a flag or an announcement. */
    public static boolean owns(String parameter) {
        return parameter.startsWith(FLAG) || parameter.startsWith(RELEASE);
    }

    /** The change that switches a flag on. */
    public static DefinitionChange enabling(String flag) {
        return new DefinitionChange.PutGlobalParameter(FLAG + flag, true);
    }

    /** Whether the feature may be used. */
    public boolean isEnabled(Feature feature) {
        return enabled().contains(feature.flag());
    }

    /** The flags that are on, sorted; also those that this release does not know. */
    public List<String> enabled() {
        return namesAfter(FLAG);
    }

    /** The members that keep a flag off. One that is down counts as it ran last. */
    public List<NodeName> lacking(Feature feature) {
        return Stream.concat(image.nodes().keySet().stream(), image.addresses().keySet().stream())
                .distinct()
                .filter(each ->
                        !(announced(each).get(FEATURES) instanceof List<?> known && known.contains(feature.flag())))
                .toList();
    }

    /** The version that the node ran last; null when it has not said so. */
    public @Nullable String version(NodeName node) {
        return announced(node).get(VERSION) instanceof String version ? version : null;
    }

    /** What this process should propose now; nothing unless it is the recorded boot of its node. */
    public List<DefinitionChange> due(NodeName self, long boot, String version) {
        ClusterNode own = image.node(self);
        if (own == null || own.boot() != boot) {
            return List.of();
        }
        if (announced(self).isEmpty()) {
            return List.of(new DefinitionChange.PutGlobalParameter(
                    RELEASE + self.value(), Map.of(VERSION, version, BOOT, boot, FEATURES, Feature.flags())));
        }
        List<DefinitionChange> changes = new ArrayList<>();
        for (Feature each : Feature.values()) {
            if (!isEnabled(each) && lacking(each).isEmpty()) {
                changes.add(enabling(each.flag()));
            }
        }
        for (String each : namesAfter(RELEASE)) {
            if (image.nodes().keySet().stream().noneMatch(node -> node.value().equals(each))) {
                changes.add(new DefinitionChange.DeleteGlobalParameter(RELEASE + each));
            }
        }
        return changes;
    }

    private Map<?, ?> announced(NodeName name) {
        ClusterNode node = image.node(name);
        return node != null
                        && image.definitions().globalParameters().get(RELEASE + name.value()) instanceof Map<?, ?> told
                        && told.get(BOOT) instanceof Number boot
                        && boot.longValue() == node.boot()
                ? told
                : Map.of();
    }

    private List<String> namesAfter(String prefix) {
        return image.definitions().globalParameters().tailMap(prefix).keySet().stream()
                .takeWhile(each -> each.startsWith(prefix))
                .map(each -> each.substring(prefix.length()))
                .toList();
    }
}
