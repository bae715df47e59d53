package io.leveret.node.crosscluster;

import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a vhost passive or active on an operator's command. Blocking, and thread-safe. */
final class VhostRoleChanger {
    private static final Logger LOG = LoggerFactory.getLogger(VhostRoleChanger.class);

    private final LocalVhost local;

    VhostRoleChanger(LocalVhost local) {
        this.local = local;
    }

    /**
     * Makes the vhost a passive copy of the cluster at the URIs. Returns why that cluster is unreachable, or null. With
     * {@code isForced}, proceeds even if the vhost has queues or messages of its own, which are then set aside.
     */
    @Nullable
    String follow(List<String> uris, boolean isForced) throws LinkException {
        ClusterImage image = local.awaitCurrentImage();
        VhostReplicationState state = image.definitions().replication(local.name());
        Set<String> queues = new VhostDefinitions(image.definitions(), local.name()).queues();
        boolean isPassive = state.role() == VhostReplicationState.Role.PASSIVE;
        try (RemoteClusterConnection remote = RemoteClusterConnection.connect(
                uris, local.name(), 0, local.services().clock())) {
            VhostSiteInfo site = requireActiveSite(remote);
            boolean isSameLineage =
                    site.pair().isSame(state.pair()) && !site.isRolledBack(state) && !site.isAheadOf(state);
            boolean isSuccessor =
                    isSameLineage && site.pair().term() >= state.pair().term() + (isPassive ? 0 : 1);
            boolean hasLegacyLink = LegacyReplicationLink.find(image.definitions(), local.name())
                    .isPresent();
            if (!isSuccessor && !isForced && !hasLegacyLink) {
                refuseIfInUse(queues, remote);
            }
            boolean keepsProgress = isSuccessor && isPassive;
            becomePassive(
                    uris,
                    keepsProgress ? state.pair() : isSameLineage ? site.pair() : VhostReplicationState.Pair.NONE,
                    keepsProgress);
            return null;
        } catch (LinkException e) {
            if (!e.isUnreachable() || isForced || !(isPassive || queues.isEmpty())) {
                throw e;
            }
            becomePassive(uris, isPassive ? state.pair() : VhostReplicationState.Pair.NONE, isPassive);
            return e.getMessage();
        }
    }

    /** Replaces the replication shovel of release 0.3.0, once the remote cluster supports the current protocol. */
    void convertLegacyLink(LegacyReplicationLink legacy) throws LinkException {
        try (RemoteClusterConnection remote = RemoteClusterConnection.connect(
                legacy.source(), local.name(), 0, local.services().clock())) {
            requireActiveSite(remote);
        }
        // An operator may have promoted the vhost meanwhile, by deleting the shovel.
        local.updateState((current, image) ->
                LegacyReplicationLink.find(image.definitions(), local.name()).isPresent()
                        ? toPassiveState(current, legacy.source(), VhostReplicationState.Pair.NONE, false)
                        : current);
        LOG.info(
                "vhost '{}': the shovel '{}' is replaced by a replication link",
                local.name(),
                VhostReplicationState.LINK_NAME);
    }

    private VhostSiteInfo requireActiveSite(RemoteClusterConnection remote) throws LinkException {
        VhostSiteInfo site = remote.send(new LinkRequest.Hello()).site();
        if (site.belongsTo(local.services().store().cluster())) {
            throw new LinkException(
                    "the URI leads to this cluster. Run 'passive follow' on the passive cluster, with the URIs of the active one");
        } else if (site.role() == VhostReplicationState.Role.PASSIVE) {
            throw new LinkException("vhost '" + local.name()
                    + "' is passive in the other cluster. Name the active cluster, or promote that one first");
        }
        return site;
    }

    /** Throws if the local vhost has messages or extra queues, in case the command was run on the wrong cluster. */
    private void refuseIfInUse(Set<String> queues, RemoteClusterConnection remote) throws LinkException {
        DefinitionsSnapshot snapshot =
                remote.send(new LinkRequest.Poll(0, false, List.of())).definitions();
        Set<String> remoteQueues = snapshot == null
                ? Set.of()
                : VhostDefinitions.of(snapshot, local.name()).queues();
        Optional<String> nonEmpty = local.firstWithMessages(queues)
                .map(queue -> "queue '" + queue + "' here has messages, or does not respond");
        Optional<String> reason = nonEmpty.or(() -> queues.stream()
                .filter(queue -> !remoteQueues.contains(queue))
                .findFirst()
                .map(queue -> "the other cluster does not have queue '" + queue + "'"));
        if (reason.isPresent()) {
            throw new LinkException("vhost '" + local.name()
                    + "' of this cluster would be replaced by a copy of the other one, but " + reason.get()
                    + ". If this is the right cluster, add --force: the messages are then set aside");
        }
    }

    private void becomePassive(List<String> uris, VhostReplicationState.Pair pair, boolean keepsProgress)
            throws LinkException {
        local.updateState((current, image) -> toPassiveState(current, uris, pair, keepsProgress));
        LOG.info("vhost '{}' is passive, and replicates from {}", local.name(), RemoteClusterConnection.redact(uris));
    }

    private static VhostReplicationState toPassiveState(
            VhostReplicationState current, List<String> uris, VhostReplicationState.Pair pair, boolean keepsProgress) {
        return current.with(VhostReplicationState.Role.PASSIVE)
                .withSource(uris)
                .with(pair)
                .with(keepsProgress ? current.progress() : VhostReplicationState.Progress.NOTHING)
                .with(keepsProgress ? current.history() : current.history().withoutMark());
    }

    /** Makes the vhost active, on command or to finish a switchover. Cancels a switchover away from this cluster. */
    void promote(boolean isSwitchover) throws LinkException {
        Optional<LegacyReplicationLink> legacy =
                LegacyReplicationLink.find(local.awaitCurrentImage().definitions(), local.name());
        if (legacy.isPresent()) {
            local.applyDefinitions(List.of(legacy.get().deletion()));
        }
        local.updateState((current, image) -> current.role() == VhostReplicationState.Role.PASSIVE
                ? current.with(VhostReplicationState.Role.ACTIVE)
                        .with(new VhostReplicationState.Pair(
                                current.pair().id(), current.pair().term() + 1))
                        .with(VhostReplicationState.Progress.NOTHING)
                        .with(
                                isSwitchover
                                        ? current.history()
                                        : current.history().asPromoted())
                : current.with(VhostReplicationState.Role.ACTIVE));
        LOG.info("vhost '{}' is active", local.name());
    }
}
