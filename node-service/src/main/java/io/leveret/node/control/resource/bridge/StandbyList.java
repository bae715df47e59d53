package io.leveret.node.control.resource.bridge;

import io.leveret.model.VhostName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.view.ShovelView;
import io.leveret.model.view.StandbyView;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.crosscluster.ClusterPairManager;
import io.leveret.node.crosscluster.RemoteClusterStatus;
import io.leveret.node.crosscluster.ReplicationLinks;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the vhosts that are replicated between an active and a passive cluster, with their replication status. */
public record StandbyList(
        ResourceContext resources,
        Supplier<ReplicationLinks> replicationLinks,
        Supplier<ClusterPairManager> pairManager) {
    /** The number of messages on one node that cross-cluster replication has set aside for manual recovery. */
    record SetAsideCount(String vhost, long messages) {}

    List<SetAsideCount> localSetAsideCounts() {
        return replicationLinks.get().localSetAsideCounts().entrySet().stream()
                .map(entry -> new SetAsideCount(entry.getKey(), entry.getValue()))
                .toList();
    }

    List<StandbyView> list(Predicate<VhostName> filter) {
        DefinitionsImage image = resources.cluster().image().definitions();
        List<VhostName> vhosts =
                image.internal().replications().keySet().stream().filter(filter).toList();
        ReplicationLinks links = replicationLinks.get();
        List<StandbyView> reported =
                vhosts.stream().anyMatch(vhost -> image.role(vhost) == VhostReplicationState.Role.PASSIVE)
                        ? resources.cluster().collectAll(links.localStatus(), PeerOperations.STANDBY)
                        : List.of();
        Map<String, Long> setAside = vhosts.isEmpty()
                ? Map.of()
                : resources
                        .cluster()
                        .collectAll(localSetAsideCounts(), PeerOperations.STANDBY_SET_ASIDE.path(), SetAsideCount.class)
                        .stream()
                        .collect(Collectors.toMap(SetAsideCount::vhost, SetAsideCount::messages, Long::sum));
        return vhosts.stream()
                .map(vhost -> reported.stream()
                        .filter(standby -> standby.vhost().equals(vhost.value())
                                && image.role(vhost) == VhostReplicationState.Role.PASSIVE)
                        .findFirst()
                        .orElseGet(() -> links.storedStatus(vhost, image.replication(vhost))))
                .map(standby -> standby.withSetAside(setAside.getOrDefault(standby.vhost(), 0L)))
                .map(standby -> withUnverifiedTls(standby, image.replication(new VhostName(standby.vhost()))))
                .toList();
    }

    private static StandbyView withUnverifiedTls(StandbyView view, VhostReplicationState stored) {
        return BrokerAddress.unverifiedTlsWarning(
                        stored.source().stream().map(uri -> new BrokerAddress(uri, false, null)))
                .map(view::withNotice)
                .orElse(view);
    }

    /** Like {@link #list}, but for each non-passive vhost also reports the remote clusters that replicate it. */
    List<StandbyView> listWithFollowers(Predicate<VhostName> filter) {
        List<StandbyView> vhosts = list(filter);
        if (vhosts.stream().allMatch(view -> view.link() != null)) {
            return vhosts;
        }
        List<RemoteClusterStatus> remotes = resources
                .cluster()
                .collectAll(
                        pairManager.get().remoteStatuses(),
                        PeerOperations.STANDBY_REMOTE_STATUS.path(),
                        RemoteClusterStatus.class);
        return vhosts.stream()
                .map(view -> view.link() == null ? RemoteClusterStatus.addToView(view, remotes) : view)
                .toList();
    }

    /** Presents cross-cluster replication links as shovels, for scripts from release 0.3.0 that read their lag. */
    List<ShovelView> asShovels(Predicate<VhostName> filter) {
        return list(filter).stream()
                .flatMap(view -> Stream.ofNullable(view.link()).map(link -> toShovelView(view, link)))
                .toList();
    }

    private static ShovelView toShovelView(StandbyView vhost, StandbyView.Link link) {
        Long lag = link.lagMillis();
        return new ShovelView(
                link.node(),
                /* timestamp= */ null,
                VhostReplicationState.LINK_NAME,
                vhost.vhost(),
                "static",
                link.state(),
                String.join(", ", vhost.source()),
                /* sourceProtocol= */ null,
                /* targetProtocol= */ null,
                /* targetUri= */ null,
                /* sourceQueue= */ null,
                /* sourceExchange= */ null,
                /* sourceKey= */ null,
                /* targetQueue= */ null,
                /* targetExchange= */ null,
                /* targetKey= */ null,
                /* blockedStatus= */ null,
                link.reason(),
                link.moved(),
                /* movedAt= */ null,
                0L,
                link.waiting(),
                lag == null ? null : lag / 1000,
                "the replication of this vhost");
    }
}
