package io.leveret.node.control.resource.bridge;

import io.leveret.model.VhostName;
import io.leveret.model.view.ShovelView;
import io.leveret.model.view.StandbyView;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.crosscluster.RemoteClusterStatus;
import io.leveret.node.crosscluster.ReplicationLinks;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The vhosts that belong to a pair of clusters, with what the nodes report of their links. */
record StandbyList(ResourceContext resources) {
    /** The messages that the link of a vhost has set aside on one node. */
    record SetAsideCount(String vhost, long messages) {}

    List<SetAsideCount> setAsideHere() {
        return resources.scope().links().setAsideHere().entrySet().stream()
                .map(each -> new SetAsideCount(each.getKey(), each.getValue()))
                .toList();
    }

    List<StandbyView> all(Predicate<VhostName> which) {
        DefinitionsImage image = resources.cluster().image().definitions();
        List<VhostName> vhosts =
                image.internal().replications().keySet().stream().filter(which).toList();
        ReplicationLinks links = resources.scope().links();
        List<StandbyView> reported =
                vhosts.stream().anyMatch(each -> image.role(each) == VhostReplicationState.Role.PASSIVE)
                        ? resources.cluster().ofAllNodes(links.here(), "/node/standby", StandbyView.class)
                        : List.of();
        Map<String, Long> setAside = vhosts.isEmpty()
                ? Map.of()
                : resources
                        .cluster()
                        .ofAllNodes(setAsideHere(), "/node/standby-set-aside", SetAsideCount.class)
                        .stream()
                        .collect(Collectors.toMap(SetAsideCount::vhost, SetAsideCount::messages, Long::sum));
        return vhosts.stream()
                .map(vhost -> reported.stream()
                        .filter(each -> each.vhost().equals(vhost.value())
                                && image.role(vhost) == VhostReplicationState.Role.PASSIVE)
                        .findFirst()
                        .orElseGet(() -> links.stored(vhost, image.replication(vhost))))
                .map(each -> each.withSetAside(setAside.getOrDefault(each.vhost(), 0L)))
                .map(each -> withUnverifiedTls(each, image.replication(new VhostName(each.vhost()))))
                .toList();
    }

    private static StandbyView withUnverifiedTls(StandbyView view, VhostReplicationState stored) {
        return BrokerAddress.unverified(stored.source().stream().map(uri -> new BrokerAddress(uri, false, null)))
                .map(view::withNotice)
                .orElse(view);
    }

    /** The same, with the followers of the vhosts that are not passive. */
    List<StandbyView> withFollowers(Predicate<VhostName> which) {
        List<StandbyView> vhosts = all(which);
        if (vhosts.stream().allMatch(each -> each.link() != null)) {
            return vhosts;
        }
        List<RemoteClusterStatus> heard = resources
                .cluster()
                .ofAllNodes(
                        resources.scope().pairs().sightings(), "/node/standby/sightings", RemoteClusterStatus.class);
        return vhosts.stream()
                .map(each -> each.link() == null ? RemoteClusterStatus.addedTo(each, heard) : each)
                .toList();
    }

    /** The links as shovels, which they were in release 0.3.0. Scripts read their lag there. */
    List<ShovelView> asShovels(Predicate<VhostName> which) {
        return all(which).stream()
                .flatMap(each -> Stream.ofNullable(each.link()).map(link -> shovel(each, link)))
                .toList();
    }

    private static ShovelView shovel(StandbyView vhost, StandbyView.Link link) {
        Long lag = link.lagMillis();
        return new ShovelView(
                link.node(),
                null,
                VhostReplicationState.LINK_NAME,
                vhost.vhost(),
                "static",
                link.state(),
                String.join(", ", vhost.source()),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                link.reason(),
                link.moved(),
                null,
                0L,
                link.waiting(),
                lag == null ? null : lag / 1000,
                "the replication of this vhost");
    }
}
