package io.leveret.node.control.resource.bridge;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.ShovelView;
import io.leveret.node.bridge.shovel.ShovelDefinition;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.bridge.shovel.ShovelReport;
import io.leveret.node.bridge.shovel.StaticShovelPlanner;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ControlContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The shovels of the cluster: dynamic ones from parameters, and static ones from the configurations of nodes. */
public final class ShovelList {
    private final ResourceContext resources;

    public ShovelList(ResourceContext resources) {
        this.resources = resources;
    }

    private record Key(String vhost, String name) implements Comparable<Key> {
        static Key of(ShovelView view) {
            return new Key(view.vhost(), view.name());
        }

        @Override
        public int compareTo(Key other) {
            int byVhost = vhost.compareTo(other.vhost);
            return byVhost == 0 ? name.compareTo(other.name) : byVhost;
        }
    }

    /** The shovels that this node runs, and its static ones. */
    List<ShovelView> here() {
        ControlContext scope = resources.scope();
        String self = scope.store().localNode().value();
        List<ShovelView> running = scope.bridges().here().stream()
                .filter(each -> each.plan() instanceof ShovelDefinition)
                .map(each ->
                        new ShovelReport((ShovelDefinition) each.plan(), each.progress()).view(self, each.atMillis()))
                .toList();
        // A static shovel that runs here is in the list twice. The first entry counts.
        return Stream.concat(
                        running.stream(), scope.staticShovels().stream().map(each -> ShovelReport.idle(each, self)))
                .toList();
    }

    /** The shovels of some vhosts: those that run, and those that no node runs or whose node does not answer. */
    List<ShovelView> all(Predicate<VhostName> which) {
        ClusterImage image = resources.cluster().image();
        Map<Key, ShovelView> dynamic = new HashMap<>();
        Map<Key, ShovelView> fixed = new TreeMap<>();
        for (ShovelView each : resources.cluster().ofAllNodes(here(), "/node/shovels", ShovelView.class)) {
            (each.definedIn() == null ? dynamic : fixed)
                    .merge(Key.of(each), each, (first, second) -> first.node() == null ? second : first);
        }
        List<ShovelView> shovels = new ArrayList<>();
        image.definitions().vhosts().keySet().stream()
                .filter(which)
                .flatMap(vhost -> image.definitions().parameters(vhost).stream())
                .filter(each -> each.component().equals(ShovelReader.COMPONENT))
                .forEach(each -> {
                    ShovelView view = dynamic.get(new Key(each.vhost().value(), each.name()));
                    shovels.add(view == null ? idle(each, image.definitions()) : view);
                });
        fixed.values().stream()
                .filter(each -> which.test(new VhostName(each.vhost())))
                .forEach(shovels::add);
        List<ShovelView> links = new StandbyList(resources).asShovels(which);
        shovels.removeIf(each -> links.stream().anyMatch(link -> Key.of(link).equals(Key.of(each))));
        shovels.addAll(links);
        return shovels;
    }

    private static ShovelView idle(ParameterDefinition parameter, DefinitionsImage image) {
        if (image.role(parameter.vhost()) != VhostReplicationState.Role.ACTIVE) {
            return ShovelReport.resting(parameter);
        }
        boolean isPaused =
                parameter.value() instanceof Map<?, ?> value && Boolean.TRUE.equals(value.get(ShovelReader.PAUSED));
        return ShovelReport.idle(parameter, isPaused);
    }

    /** Refuses to change a shovel that the configuration of a node defines. */
    public void refuseIfStatic(VhostName vhost, String name) {
        ClusterImage image = resources.cluster().image();
        boolean isHere = resources.scope().staticShovels().stream()
                .anyMatch(each -> each.vhost().equals(vhost) && each.name().equals(name));
        if (isHere || image.tasks().containsKey(StaticShovelPlanner.task(vhost, name))) {
            @Nullable
            String place = all(vhost::equals).stream()
                    .filter(each -> each.name().equals(name) && each.definedIn() != null)
                    .map(ShovelView::definedIn)
                    .findFirst()
                    .orElse("the file that LEVERET_SHOVELS names");
            throw ControlApiException.badRequest("The shovel '" + name + "' is static. It is defined in " + place
                    + ". Change it there on every node, and restart the nodes one after the other.");
        }
    }
}
