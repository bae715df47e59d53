package io.leveret.node.crosscluster;

import io.leveret.model.definition.QueueKind;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.bridge.shovel.ShovelPlanner;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EpochRanges;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.VhostReplicator;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replicates one passive vhost over a single connection to the active cluster. Blocking, and not thread-safe. */
final class LinkSession implements VhostReplicator.ClusterAccess {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSession.class);
    private static final long STORE_INTERVAL_MILLIS = 60_000;

    /** Range of a random offset added to queue epochs, so that two passive clusters do not use the same epochs. */
    private static final int EPOCH_BASE_JITTER = 1 << 24;

    private final LocalVhost local;
    private final ActiveClusterClient active;
    private final List<String> uris;
    private final QueueDeletionTracker deletions;
    private final DefinitionFollower definitions;
    private final VhostReplicator replicator;
    private String pairId;
    private VhostSiteInfo remoteSite;
    private @Nullable String alarm;
    private boolean hasTriedLegacyCleanup;

    /** Whether all nodes of both clusters can copy delivery counts and due times. */
    private boolean copiesRequeues;

    /** Whether all nodes of both clusters can store routing keys that are not UTF-8. */
    private boolean copiesBinaryKeys;

    /** Whether all nodes of both clusters can read stored MQTT sessions. */
    private boolean copiesSessions;

    /** Whether the active cluster may have omitted stored MQTT sessions, which only a new comparison finds. */
    private boolean mayLackSessions;

    /** The active cluster's metadata index when a rollback marker was last stored, and when ids were last compared. */
    private long markedIndex;

    private long comparedIndex;

    /** Validates the active cluster and prepares the vhost, resuming from the progress in {@code previous}. */
    LinkSession(LocalVhost local, VhostReplicationState initial, ActiveClusterClient active, LinkStatus previous)
            throws LinkException {
        this.local = local;
        this.active = active;
        this.uris = initial.source();
        this.pairId = initial.pair().id();

        this.remoteSite = active.send(new LinkRequest.Hello()).site();
        if (pairId.isEmpty()) {
            remoteSite = active.send(new LinkRequest.Attach()).site();
            DefinitionFollower.clearQueues(local);
            // The vhost is now empty, so earlier queue losses in the active cluster cannot affect it.
            pairId = updateState((current, image) -> current.with(remoteSite.pair())
                            .with(remoteSite.copiedUntil(0))
                            .with(current.history().withoutMark().withCheckedIndex(remoteSite.metadataIndex())))
                    .pair()
                    .id();
        }
        VhostReplicationState aligned = updateState(this::align);
        long storedUntil = aligned.progress().untilMillis();
        this.deletions = new QueueDeletionTracker(aligned.history().checkedIndex());
        this.definitions = new DefinitionFollower(
                local, deletions, names -> updateState((current, image) -> current.withUsers(names)));
        this.replicator = new VhostReplicator(
                this,
                definitions,
                storedUntil == 0 ? 0 : Math.max(storedUntil, previous.untilMillis()),
                storedUntil == 0 ? List.of() : previous.queues(),
                local.services().randomness()::nextLong);
    }

    /** Whether the vhost is still passive, and replicates from the same cluster and URIs as when this session began. */
    boolean isStillValid(VhostReplicationState current) {
        return current.role() == VhostReplicationState.Role.PASSIVE
                && current.source().equals(uris)
                && current.pair().id().equals(pairId);
    }

    private VhostReplicationState updateState(LocalVhost.StateUpdate update) throws LinkException {
        return local.updateState((current, image) -> {
            if (!isStillValid(current)) {
                throw new LinkException("the replication settings of this vhost have changed");
            }
            return update.apply(current, image);
        });
    }

    /** Returns the replication state that the passive vhost must store before it accepts the active cluster's data. */
    private VhostReplicationState align(VhostReplicationState current, ClusterImage image) throws LinkException {
        String error = remoteSite.incompatibilityReason(current);
        if (error != null) {
            throw new LinkException(error);
        }
        VhostReplicationState next =
                remoteSite.hasHandedOverTo(current) || remoteSite.pair().equals(current.pair())
                        ? current
                        : current.with(remoteSite.pair()).with(current.history().withoutMark());
        if (remoteSite.epochBase() != current.progress().activeBase()) {
            // The active cluster may have lost queues in a force_boot, so recheck everything before deleting messages.
            next = next.with(remoteSite.copiedUntil(0)).with(next.history().withCheckedIndex(0));
        }
        long base = EpochRanges.requiredPassiveBase(
                image, local.name(), remoteSite.epochBase(), remoteSite.metadataIndex());
        return base == current.epochBase()
                ? next
                : next.withEpochBase(
                        base + Math.floorMod(local.services().randomness().nextLong(), EPOCH_BASE_JITTER));
    }

    void runRound() throws IOException {
        alarm = local.services().alarm().get();
        replicator.runRound(local.services().clock().currentTimeMillis(), alarm != null);
        deletions.onRoundCompleted(replicator.lastRoundMillis(), replicator.syncedUntilMillis());
        long storedUntil = local.replication().progress().untilMillis();
        if (replicator.syncedUntilMillis() == 0 && storedUntil != 0) {
            LOG.warn(
                    "vhost '{}': the copy lacks messages that it had, and is not complete until they are copied again",
                    local.name());
            updateState((current, image) -> current.with(current.progress().withUntilMillis(0)));
        } else if (replicator.syncedUntilMillis() - storedUntil > STORE_INTERVAL_MILLIS
                || isFirstCheck(local.replication())) {

            storeProgress();
            if (storedUntil == 0 && replicator.syncedUntilMillis() != 0) {
                LOG.info("vhost '{}': the copy is complete", local.name());
            }
        }
        if (storedUntil != 0 && !hasTriedLegacyCleanup && !isLegacyLinkRunning()) {
            hasTriedLegacyCleanup = true;
            removeLegacyLink();
        }
    }

    /** Stores the replication progress, so that another node can report the lag even if the active cluster is down. */
    void storeProgress() throws LinkException {
        long untilMillis = replicator.syncedUntilMillis();
        updateState((current, image) -> remoteSite.incompatibilityReason(current) == null
                        && remoteSite.epochBase() == current.progress().activeBase()
                ? withCheckedIndex(current.with(current.progress()
                        .withUntilMillis(
                                untilMillis == 0
                                        ? 0
                                        : Math.max(
                                                untilMillis, current.progress().untilMillis()))))
                : current);
    }

    private boolean isFirstCheck(VhostReplicationState current) {
        return local.supportsLineage()
                && current.history().checkedIndex() == 0
                && !withCheckedIndex(current).equals(current);
    }

    /**
     * Records the index in the active cluster's metadata log up to which queue deletions have been processed. It is
     * capped at the last rollback marker, because a rolled-back cluster may reuse later indexes.
     */
    private VhostReplicationState withCheckedIndex(VhostReplicationState current) {
        return current.with(current.history()
                .withCheckedIndex(
                        Math.min(deletions.checkedIndex(), current.progress().activeIndex())));
    }

    /**
     * Stores a rollback marker in the active cluster's metadata, after the leader epochs seen so far. If that cluster
     * is later rolled back and reuses those epochs, the missing marker reveals it.
     */
    private void recordMark() throws LinkException {
        String stored = local.replication().history().follower();
        String follower = stored.isEmpty()
                ? Long.toHexString(local.services().randomness().nextLong())
                : stored;
        boolean supportsMarks = remoteSite.history() != null && local.supportsLineage();
        sendStateChange(supportsMarks ? new LinkRequest.Mark(follower) : new LinkRequest.Attach());
        updateState((current, image) -> {
            requireAligned(current, image);
            return withCheckedIndex(
                    current.with(remoteSite.copiedUntil(current.progress().untilMillis()))
                            .with(current.history().withMark(follower, remoteSite.markOf(follower))));
        });
        markedIndex = remoteSite.role() == VhostReplicationState.Role.ACTIVE ? remoteSite.metadataIndex() : markedIndex;
    }

    private void requireAligned(VhostReplicationState current, ClusterImage image) throws LinkException {
        if (!isStillValid(current) || !align(current, image).equals(current)) {
            throw new LinkException("the state of a cluster has changed; resynchronising");
        }
    }

    /** Whether the replication shovel of release 0.3.0 is still running, in which case it may redeclare its queue. */
    private boolean isLegacyLinkRunning() {
        return local.services()
                .store()
                .cluster()
                .tasks()
                .containsKey(ShovelPlanner.taskName(local.name(), VhostReplicationState.LINK_NAME));
    }

    private void removeLegacyLink() throws LinkException {
        Optional<LegacyReplicationLink> legacy =
                LegacyReplicationLink.find(local.services().store().image(), local.name());
        if (legacy.isPresent()) {
            try {
                active.deleteUnused(QueueKind.STANDBY_NAME);
            } catch (ClientException e) {
                LOG.warn(
                        "vhost '{}': delete the queue {} of the active cluster, which is no longer needed: {}",
                        local.name(),
                        QueueKind.STANDBY_NAME,
                        e.reason());
            }
            local.applyDefinitions(List.of(legacy.get().deletion()));
        }
    }

    @Override
    public List<QueueCopyResponse> sendToActive(List<QueueCopyRequest.Addressed> requests) throws LinkException {
        LinkRequest.Poll poll =
                new LinkRequest.Poll(definitions.digest(), alarm == null, withRequeuesIfSupported(requests));
        LinkResponse response = active.send(
                remoteSite.history() == null
                        ? poll
                        : new LinkRequest.PollChanges(
                                poll, deletions.receivedIndex(), copiesBinaryKeys, copiesSessions));
        remoteSite = response.site();
        ClusterImage image = local.services().store().cluster();
        requireAligned(image.definitions().replication(local.name()), image);
        copiesRequeues = response.changes().offersRequeues() && image.isEnabled(Feature.DELAYED_RETRY);
        copiesBinaryKeys = response.changes().offersBinaryKeys() && image.isEnabled(Feature.BINARY_ROUTING_KEYS);
        mayLackSessions |= !copiesSessions && requests.stream().anyMatch(LinkSession::pullsSessions);
        copiesSessions = response.changes().offersSessions() && image.isEnabled(Feature.MQTT_SESSIONS);
        if (copiesSessions && mayLackSessions) {
            throw new LinkException("both clusters can now store MQTT sessions; resynchronising");
        }
        if (response.responses().size() != requests.size()) {
            throw new LinkException("malformed response from the other cluster: some calls have no result");
        }
        deletions.recordTombstones(
                response.changes().tombstones(), remoteSite.metadataIndex(), definitions.localQueues());
        if (response.responses().stream().anyMatch(QueueCopyResponse.Compared.class::isInstance)) {
            comparedIndex = remoteSite.metadataIndex();
        }
        // Store no rollback marker during a switchover: it would change the revision that identifies the switchover.
        if (comparedIndex > markedIndex && remoteSite.role() == VhostReplicationState.Role.ACTIVE) {
            recordMark();
        }
        definitions.applyResponse(response);
        return IntStream.range(0, requests.size())
                .mapToObj(i -> deletions.applyDeletions(
                        requests.get(i).queue(), response.responses().get(i)))
                .toList();
    }

    private static boolean pullsSessions(QueueCopyRequest.Addressed addressed) {
        return addressed.queue().equals(QueueKind.MQTT_SESSIONS_NAME)
                && addressed.request() instanceof QueueCopyRequest.Pull;
    }

    private List<QueueCopyRequest.Addressed> withRequeuesIfSupported(List<QueueCopyRequest.Addressed> requests) {
        return requests.stream()
                .map(addressed -> copiesRequeues && addressed.request() instanceof QueueCopyRequest.Pull pull
                        ? new QueueCopyRequest.Addressed(
                                addressed.queue(), new QueueCopyRequest.Pull(pull.session(), true))
                        : addressed)
                .toList();
    }

    @Override
    public List<QueueCopyResponse> sendToPassive(List<QueueCopyRequest.Addressed> requests) throws LinkException {
        return local.queryLeaders(requests);
    }

    @Override
    public void setAside(String queue, IdRangeSet ids) throws LinkException {
        local.setAside(queue, ids, "the active cluster does not have them, and has not settled them");
    }

    void sendStateChange(LinkRequest request) throws LinkException {
        remoteSite = active.send(request).site();
    }

    /** The remote cluster's state as of its last response. */
    VhostSiteInfo remoteSite() {
        return remoteSite;
    }

    VhostReplicator replicator() {
        return replicator;
    }

    /** Returns why the last replication round could not copy everything, or null. */
    @Nullable
    String error() {
        return alarm == null
                ? errorIgnoringAlarm()
                : "replication is paused by a resource alarm in this cluster: " + alarm;
    }

    @Nullable
    String errorIgnoringAlarm() {
        return definitions.error() != null
                ? definitions.error()
                : replicator.progress().stream()
                        .filter(progress -> progress.error() != null)
                        .map(progress -> "queue '" + progress.queue() + "': " + progress.error())
                        .findFirst()
                        .orElse(null);
    }

    boolean hasAlarm() {
        return alarm != null;
    }
}
