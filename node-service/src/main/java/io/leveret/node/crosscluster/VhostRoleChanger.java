package io.leveret.node.crosscluster;

import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a vhost passive or active on an operator's command. Any thread; the methods block. */
final class VhostRoleChanger {
    private static final Logger LOG = LoggerFactory.getLogger(VhostRoleChanger.class);

    private final LocalVhost local;

    VhostRoleChanger(LocalVhost local) {
        this.local = local;
    }

    /**
     * @param isForced replaces queues and messages that the other cluster does not have; the messages are set aside
     * @return why the other cluster cannot be reached yet; null if it has answered
     */
    @Nullable
    String follow(List<String> uris, boolean isForced) throws LinkException {
        ClusterImage image = local.upToDate();
        VhostReplicationState own = image.definitions().replication(local.name());
        Set<String> queues = new VhostDefinitions(image.definitions(), local.name()).queues();
        boolean isPassive = own.role() == VhostReplicationState.Role.PASSIVE;
        try (RemoteClusterConnection other = RemoteClusterConnection.connect(
                uris, local.name(), 0, local.node().clock())) {
            VhostSiteInfo site = active(other);
            boolean isSame = site.pair().isSame(own.pair()) && !site.isSetBack(own) && !site.isAheadOf(own);
            boolean isSuccessor = isSame && site.pair().term() >= own.pair().term() + (isPassive ? 0 : 1);
            boolean isFormer =
                    LegacyReplicationLink.in(image.definitions(), local.name()).isPresent();
            if (!isSuccessor && !isForced && !isFormer) {
                refuseIfInUse(queues, other);
            }
            boolean keepsProgress = isSuccessor && isPassive;
            become(
                    uris,
                    keepsProgress ? own.pair() : isSame ? site.pair() : VhostReplicationState.Pair.NONE,
                    keepsProgress);
            return null;
        } catch (LinkException e) {
            if (!e.isUnreachable() || isForced || !(isPassive || queues.isEmpty())) {
                throw e;
            }
            become(uris, isPassive ? own.pair() : VhostReplicationState.Pair.NONE, isPassive);
            return e.getMessage();
        }
    }

    /** Replaces the link of release 0.3.0, once the other cluster can answer. */
    void convert(LegacyReplicationLink former) throws LinkException {
        try (RemoteClusterConnection other = RemoteClusterConnection.connect(
                former.source(), local.name(), 0, local.node().clock())) {
            active(other);
        }
        // An operator may have promoted the vhost meanwhile, by deleting the shovel.
        local.change((current, image) ->
                LegacyReplicationLink.in(image.definitions(), local.name()).isPresent()
                        ? passive(current, former.source(), VhostReplicationState.Pair.NONE, false)
                        : current);
        LOG.info(
                "vhost '{}': the shovel '{}' is replaced by a replication link",
                local.name(),
                VhostReplicationState.LINK_NAME);
    }

    private VhostSiteInfo active(RemoteClusterConnection other) throws LinkException {
        VhostSiteInfo site = other.ask(new LinkRequest.Hello()).site();
        if (site.isIn(local.node().store().cluster())) {
            throw new LinkException(
                    "the URI leads to this cluster. Run 'standby follow' on the passive cluster, with the URIs of the active one");
        } else if (site.role() == VhostReplicationState.Role.PASSIVE) {
            throw new LinkException("vhost '" + local.name()
                    + "' is passive in the other cluster. Name the active cluster, or promote that one first");
        }
        return site;
    }

    /** Guards against a command that is run on the wrong cluster. */
    private void refuseIfInUse(Set<String> queues, RemoteClusterConnection other) throws LinkException {
        DefinitionsSnapshot snapshot =
                other.ask(new LinkRequest.Poll(0, false, List.of())).definitions();
        Set<String> there = snapshot == null
                ? Set.of()
                : VhostDefinitions.of(snapshot, local.name()).queues();
        Optional<String> withMessages = local.firstWithMessages(queues)
                .map(each -> "queue '" + each + "' here has messages, or does not answer");
        Optional<String> reason = withMessages.or(() -> queues.stream()
                .filter(each -> !there.contains(each))
                .findFirst()
                .map(each -> "the other cluster does not have queue '" + each + "'"));
        if (reason.isPresent()) {
            throw new LinkException("vhost '" + local.name()
                    + "' of this cluster would be replaced by a copy of the other one, but " + reason.get()
                    + ". If this is the right cluster, add --force: the messages are then set aside");
        }
    }

    private void become(List<String> uris, VhostReplicationState.Pair pair, boolean keepsProgress)
            throws LinkException {
        local.change((current, image) -> passive(current, uris, pair, keepsProgress));
        LOG.info("vhost '{}' is passive, and replicates from {}", local.name(), RemoteClusterConnection.shown(uris));
    }

    private static VhostReplicationState passive(
            VhostReplicationState current, List<String> uris, VhostReplicationState.Pair pair, boolean keepsProgress) {
        return current.with(VhostReplicationState.Role.PASSIVE)
                .withSource(uris)
                .with(pair)
                .with(keepsProgress ? current.copied() : VhostReplicationState.ReplicationProgress.NOTHING)
                .with(keepsProgress ? current.history() : current.history().unmarked());
    }

    /**
     * It also ends the switchover of a yielding vhost.
     *
     * @param isHandedOver whether this is the last step of a switchover, rather than an operator's command
     */
    void promote(boolean isHandedOver) throws LinkException {
        Optional<LegacyReplicationLink> former =
                LegacyReplicationLink.in(local.upToDate().definitions(), local.name());
        if (former.isPresent()) {
            local.define(List.of(former.get().deletion()));
        }
        local.change((current, image) -> current.role() == VhostReplicationState.Role.PASSIVE
                ? current.with(VhostReplicationState.Role.ACTIVE)
                        .with(new VhostReplicationState.Pair(
                                current.pair().id(), current.pair().term() + 1))
                        .with(VhostReplicationState.ReplicationProgress.NOTHING)
                        .with(
                                isHandedOver
                                        ? current.history()
                                        : current.history().promoted())
                : current.with(VhostReplicationState.Role.ACTIVE));
        LOG.info("vhost '{}' is active", local.name());
    }
}
