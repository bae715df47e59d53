package io.leveret.node.control.resource.bridge;

import io.leveret.model.VhostName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.ShovelView;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.shovel.ShovelDefinition;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.bridge.shovel.ShovelReport;
import io.leveret.node.bridge.shovel.StaticShovelPlanner;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.resource.ResourceContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the cluster's shovels: dynamic ones from parameters, and static ones from the nodes' configuration. */
public final class ShovelList {
    private final ResourceContext resources;
    private final StandbyList standbys;
    private final Supplier<BridgeManager> bridges;
    private final Supplier<List<ShovelDefinition>> configuredShovels;

    public ShovelList(
            ResourceContext resources,
            StandbyList standbys,
            Supplier<BridgeManager> bridges,
            Supplier<List<ShovelDefinition>> configuredShovels) {
        this.resources = resources;
        this.standbys = standbys;
        this.bridges = bridges;
        this.configuredShovels = configuredShovels;
    }

    private record Key(String vhost, String name) implements Comparable<Key> {
        static Key of(ShovelView view) {
            return new Key(view.vhost(), view.name());
        }

        @Override
        public int compareTo(Key other) {
            int vhostOrder = vhost.compareTo(other.vhost);
            return vhostOrder == 0 ? name.compareTo(other.name) : vhostOrder;
        }
    }

    /** Returns the shovels running on this node, followed by the static shovels in this node's configuration. */
    List<ShovelView> localShovels() {
        String self = resources.store().localNode().value();
        List<ShovelView> running = bridges.get().localBridges().stream()
                .filter(bridge -> bridge.plan() instanceof ShovelDefinition)
                .map(bridge -> new ShovelReport((ShovelDefinition) bridge.plan(), bridge.progress())
                        .view(self, bridge.atMillis()))
                .toList();
        // A running static shovel appears in both lists. The merge in list() keeps the first (running) entry.
        return Stream.concat(
                        running.stream(),
                        configuredShovels.get().stream().map(shovel -> ShovelReport.idleView(shovel, self)))
                .toList();
    }

    /** Lists the shovels of the matching vhosts, including stopped ones and those on unresponsive nodes. */
    List<ShovelView> list(Predicate<VhostName> filter) {
        ClusterImage image = resources.cluster().image();
        Map<Key, ShovelView> dynamicShovels = new HashMap<>();
        Map<Key, ShovelView> staticShovels = new TreeMap<>();
        for (ShovelView shovel : resources.cluster().collectAll(localShovels(), PeerOperations.SHOVELS)) {
            (shovel.definedIn() == null ? dynamicShovels : staticShovels)
                    .merge(Key.of(shovel), shovel, (first, second) -> first.node() == null ? second : first);
        }
        List<ShovelView> shovels = new ArrayList<>();
        image.definitions().vhosts().keySet().stream()
                .filter(filter)
                .flatMap(vhost -> image.definitions().parameters(vhost).stream())
                .filter(parameter -> parameter.component().equals(ShovelReader.COMPONENT))
                .forEach(parameter -> {
                    ShovelView view =
                            dynamicShovels.get(new Key(parameter.vhost().value(), parameter.name()));
                    shovels.add(view == null ? idleView(parameter, image.definitions()) : view);
                });
        staticShovels.values().stream()
                .filter(shovel -> filter.test(new VhostName(shovel.vhost())))
                .forEach(shovels::add);
        List<ShovelView> links = standbys.asShovels(filter);
        shovels.removeIf(shovel -> links.stream().anyMatch(link -> Key.of(link).equals(Key.of(shovel))));
        shovels.addAll(links);
        return shovels;
    }

    private static ShovelView idleView(ParameterDefinition parameter, DefinitionsImage image) {
        if (image.role(parameter.vhost()) != VhostReplicationState.Role.ACTIVE) {
            return ShovelReport.passiveView(parameter);
        }
        boolean isPaused =
                parameter.value() instanceof Map<?, ?> value && Boolean.TRUE.equals(value.get(ShovelReader.PAUSED));
        return ShovelReport.idleView(parameter, isPaused);
    }

    /** Rejects a change to a shovel that is defined in a node's configuration. */
    public void refuseIfStatic(VhostName vhost, String name) {
        ClusterImage image = resources.cluster().image();
        boolean isDefinedLocally = configuredShovels.get().stream()
                .anyMatch(
                        shovel -> shovel.vhost().equals(vhost) && shovel.name().equals(name));
        if (isDefinedLocally || image.tasks().containsKey(StaticShovelPlanner.taskName(vhost, name))) {
            @Nullable
            String location = list(vhost::equals).stream()
                    .filter(shovel -> shovel.name().equals(name) && shovel.definedIn() != null)
                    .map(ShovelView::definedIn)
                    .findFirst()
                    .orElse("the file that LEVERET_SHOVELS names");
            throw ControlApiException.badRequest("The shovel '" + name + "' is static. It is defined in " + location
                    + ". Change it there on every node, and restart the nodes one after the other.");
        }
    }
}
