package io.leveret.node.crosscluster;

import io.leveret.model.definition.QueueKind;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.bridge.shovel.ShovelPlanner;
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

/** A replication link during one connection to the active cluster. One thread; the methods block. */
final class LinkSession implements VhostReplicator.ClusterAccess {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSession.class);
    private static final long STORED_EVERY_MILLIS = 60_000;

    /** Two passive clusters of one active cluster get different bases. */
    private static final int BASE_SPREAD = 1 << 24;

    private final LocalVhost local;
    private final ActiveClusterClient other;
    private final List<String> source;
    private final QueueDeletionTracker evidence;
    private final DefinitionFollower definitions;
    private final VhostReplicator copy;
    private String pair;
    private VhostSiteInfo site;
    private @Nullable String alarm;
    private boolean hasTriedFormerLink;

    /** The index of the active cluster's metadata at the last mark, and at the last comparison. */
    private long markedIndex;

    private long comparedIndex;

    /** Checks the active cluster, and prepares the vhost. @param earlier how far an earlier run has come */
    LinkSession(LocalVhost local, VhostReplicationState begun, ActiveClusterClient other, LinkStatus earlier)
            throws LinkException {
        this.local = local;
        this.other = other;
        this.source = begun.source();
        this.pair = begun.pair().id();

        this.site = other.ask(new LinkRequest.Hello()).site();
        if (pair.isEmpty()) {
            site = other.ask(new LinkRequest.Attach()).site();
            DefinitionFollower.clear(local);
            // An empty copy has nothing in doubt.
            pair = change((current, image) -> current.with(site.pair())
                            .with(site.copiedUntil(0))
                            .with(current.history().unmarked().checkedUpTo(site.index())))
                    .pair()
                    .id();
        }
        VhostReplicationState aligned = change(this::aligned);
        long stored = aligned.copied().untilMillis();
        this.evidence = new QueueDeletionTracker(aligned.history().checkedIndex());
        this.definitions =
                new DefinitionFollower(local, evidence, names -> change((current, image) -> current.withUsers(names)));
        this.copy = new VhostReplicator(
                this,
                definitions,
                stored == 0 ? 0 : Math.max(stored, earlier.untilMillis()),
                stored == 0 ? List.of() : earlier.queues(),
                local.node().randomness()::nextLong);
    }

    /** Whether an operator has changed nothing since this run began. */
    boolean continues(VhostReplicationState current) {
        return current.role() == VhostReplicationState.Role.PASSIVE
                && current.source().equals(source)
                && current.pair().id().equals(pair);
    }

    private VhostReplicationState change(LocalVhost.StateUpdate revision) throws LinkException {
        return local.change((current, image) -> {
            if (!continues(current)) {
                throw new LinkException("the replication settings of this vhost have changed");
            }
            return revision.of(current, image);
        });
    }

    /** What the passive vhost must record before it takes anything from the site. */
    private VhostReplicationState aligned(VhostReplicationState current, ClusterImage image) throws LinkException {
        String fault = site.fault(current);
        if (fault != null) {
            throw new LinkException(fault);
        }
        VhostReplicationState next =
                site.hasHandedOverTo(current) || site.pair().equals(current.pair())
                        ? current
                        : current.with(site.pair()).with(current.history().unmarked());
        if (site.epochBase() != current.copied().activeBase()) {
            // A forced start may have lost queues there, so what is only here must be set aside.
            next = next.with(site.copiedUntil(0)).with(next.history().checkedUpTo(0));
        }
        long base = EpochRanges.above(image, local.name(), site.epochBase(), site.index());
        return base == current.epochBase()
                ? next
                : next.withEpochBase(
                        base + Math.floorMod(local.node().randomness().nextLong(), BASE_SPREAD));
    }

    void round() throws IOException {
        alarm = local.node().alarm().get();
        copy.round(local.node().clock().currentTimeMillis(), alarm != null);
        evidence.afterRound(copy.roundMillis(), copy.untilMillis());
        long stored = local.replication().copied().untilMillis();
        if (copy.untilMillis() == 0 && stored != 0) {
            LOG.warn(
                    "vhost '{}': the copy lacks messages that it had, and is not complete until they are copied again",
                    local.name());
            change((current, image) -> current.with(current.copied().until(0)));
        } else if (copy.untilMillis() - stored > STORED_EVERY_MILLIS || isFirstCheck(local.replication())) {

            storeProgress();
            if (stored == 0 && copy.untilMillis() != 0) {
                LOG.info("vhost '{}': the copy is complete", local.name());
            }
        }
        if (stored != 0 && !hasTriedFormerLink && !isFormerLinkRunning()) {
            hasTriedFormerLink = true;
            endFormerLink();
        }
    }

    /** Lets the next node that runs the link know the lag, even if the active cluster is gone by then. */
    void storeProgress() throws LinkException {
        long until = copy.untilMillis();
        change((current, image) -> site.fault(current) == null
                        && site.epochBase() == current.copied().activeBase()
                ? checked(current.with(current.copied()
                        .until(until == 0 ? 0 : Math.max(until, current.copied().untilMillis()))))
                : current);
    }

    private boolean isFirstCheck(VhostReplicationState current) {
        return local.keepsHistory()
                && current.history().checkedIndex() == 0
                && !checked(current).equals(current);
    }

    /** Only an index up to the last mark means the same after the active cluster has gone back. */
    private VhostReplicationState checked(VhostReplicationState current) {
        return current.with(current.history()
                .checkedUpTo(Math.min(evidence.checkedIndex(), current.copied().activeIndex())));
    }

    /**
     * Leaves a mark that is later than the epochs of the leaders that have answered. A cluster that goes back and gives out
     * these epochs again then lacks it.
     */
    private void mark() throws LinkException {
        String known = local.replication().history().follower();
        String follower =
                known.isEmpty() ? Long.toHexString(local.node().randomness().nextLong()) : known;
        boolean isNamed = site.history() != null && local.keepsHistory();
        tell(isNamed ? new LinkRequest.Mark(follower) : new LinkRequest.Attach());
        change((current, image) -> {
            requireAligned(current, image);
            return checked(current.with(site.copiedUntil(current.copied().untilMillis()))
                    .with(current.history().withMark(follower, site.markOf(follower))));
        });
        markedIndex = site.role() == VhostReplicationState.Role.ACTIVE ? site.index() : markedIndex;
    }

    private void requireAligned(VhostReplicationState current, ClusterImage image) throws LinkException {
        if (!continues(current) || !aligned(current, image).equals(current)) {
            throw new LinkException("the state of a cluster has changed; resynchronising");
        }
    }

    /** Until its shovel has stopped, that may declare its queue again. */
    private boolean isFormerLinkRunning() {
        return local.node()
                .store()
                .cluster()
                .tasks()
                .containsKey(ShovelPlanner.task(local.name(), VhostReplicationState.LINK_NAME));
    }

    private void endFormerLink() throws LinkException {
        Optional<LegacyReplicationLink> former =
                LegacyReplicationLink.in(local.node().store().image(), local.name());
        if (former.isPresent()) {
            try {
                other.deleteUnused(QueueKind.STANDBY_NAME);
            } catch (ClientException e) {
                LOG.warn(
                        "vhost '{}': delete the queue {} of the active cluster, which is no longer needed: {}",
                        local.name(),
                        QueueKind.STANDBY_NAME,
                        e.reason());
            }
            local.define(List.of(former.get().deletion()));
        }
    }

    @Override
    public List<QueueCopyResponse> askActive(List<QueueCopyRequest.Addressed> calls) throws LinkException {
        LinkRequest.Poll poll = new LinkRequest.Poll(definitions.digest(), alarm == null, calls);
        LinkResponse answer =
                other.ask(site.history() == null ? poll : new LinkRequest.PollChanges(poll, evidence.heardIndex()));
        site = answer.site();
        ClusterImage image = local.node().store().cluster();
        requireAligned(image.definitions().replication(local.name()), image);
        if (answer.answers().size() != calls.size()) {
            throw new LinkException("malformed response from the other cluster: it has not answered each call");
        }
        evidence.heard(answer.changes().ends(), site.index(), definitions.queuesHere());
        if (answer.answers().stream().anyMatch(QueueCopyResponse.Compared.class::isInstance)) {
            comparedIndex = site.index();
        }
        // The revision of a yielding vhost names its switchover, so the mark has to wait.
        if (comparedIndex > markedIndex && site.role() == VhostReplicationState.Role.ACTIVE) {
            mark();
        }
        definitions.follow(answer);
        return IntStream.range(0, calls.size())
                .mapToObj(at ->
                        evidence.judged(calls.get(at).queue(), answer.answers().get(at)))
                .toList();
    }

    @Override
    public List<QueueCopyResponse> askPassive(List<QueueCopyRequest.Addressed> calls) throws LinkException {
        return local.ask(calls);
    }

    @Override
    public void setAside(String queue, IdRangeSet ids) throws LinkException {
        local.setAside(queue, ids, "the active cluster does not have them, and has not settled them");
    }

    /** Sends a request that changes the role of the other cluster. */
    void tell(LinkRequest request) throws LinkException {
        site = other.ask(request).site();
    }

    /** The other cluster at its last answer. */
    VhostSiteInfo site() {
        return site;
    }

    VhostReplicator copy() {
        return copy;
    }

    /** Why the last round has not copied everything that it should; null if it has. */
    @Nullable
    String fault() {
        return alarm == null
                ? faultBesidesAlarm()
                : "replication is paused by a resource alarm in this cluster: " + alarm;
    }

    @Nullable
    String faultBesidesAlarm() {
        return definitions.fault() != null
                ? definitions.fault()
                : copy.progress().stream()
                        .filter(each -> each.fault() != null)
                        .map(each -> "queue '" + each.queue() + "': " + each.fault())
                        .findFirst()
                        .orElse(null);
    }

    boolean isAlarmed() {
        return alarm != null;
    }
}
