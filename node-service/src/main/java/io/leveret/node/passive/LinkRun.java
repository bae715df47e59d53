package io.leveret.node.passive;

import io.leveret.model.definition.QueueKind;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.broker.definitions.Replication;
import io.leveret.node.broker.message.RunSet;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EpochRanges;
import io.leveret.node.cluster.replication.core.CopyAnswer;
import io.leveret.node.cluster.replication.core.CopyCall;
import io.leveret.node.cluster.replication.core.VhostCopy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replication link during one connection to the active cluster. One thread; the methods block. */
final class LinkRun implements VhostCopy.Sites {
    private static final Logger LOG = LoggerFactory.getLogger(LinkRun.class);
    private static final long STORED_EVERY_MILLIS = 60_000;

    /** Two passive clusters of one active cluster get different bases. */
    private static final int BASE_SPREAD = 1 << 24;

    private final LocalVhost local;
    private final OtherCluster other;
    private final List<String> source;
    private final DefinitionFollower definitions;
    private final VhostCopy copy;
    private String pair;
    private Site site;
    private @Nullable String alarm;
    private boolean hasTriedFormerLink;

    /** Checks the active cluster, and prepares the vhost. @param earlier how far an earlier run has come */
    LinkRun(LocalVhost local, Replication begun, OtherCluster other, LinkStatus earlier) throws LinkException {
        this.local = local;
        this.other = other;
        this.source = begun.source();
        this.pair = begun.pair().id();
        this.definitions = new DefinitionFollower(local, names -> change((current, image) -> current.withUsers(names)));
        this.site = other.ask(new LinkRequest.Hello()).site();
        if (pair.isEmpty()) {
            site = other.ask(new LinkRequest.Attach()).site();
            definitions.clear();
            pair = change((current, image) -> current.with(site.pair()).with(Replication.Copied.NOTHING))
                    .pair()
                    .id();
        }
        long stored = change(this::aligned).copied().untilMillis();
        this.copy = new VhostCopy(
                this,
                stored == 0 ? 0 : Math.max(stored, earlier.untilMillis()),
                stored == 0 ? List.of() : earlier.queues(),
                local.node().randomness()::nextLong);
    }

    /** Whether an operator has changed nothing since this run began. */
    boolean continues(Replication current) {
        return current.role() == Replication.Role.PASSIVE
                && current.source().equals(source)
                && current.pair().id().equals(pair);
    }

    private Replication change(LocalVhost.Revision revision) throws LinkException {
        return local.change((current, image) -> {
            if (!continues(current)) {
                throw new LinkException("the replication settings of this vhost have changed");
            }
            return revision.of(current, image);
        });
    }

    /** What the passive vhost must record before it takes anything from the site. */
    private Replication aligned(Replication current, ClusterImage image) throws LinkException {
        String fault = site.fault(current);
        if (fault != null) {
            throw new LinkException(fault);
        }
        Replication next = site.hasHandedOverTo(current) ? current : current.with(site.pair());
        if (site.epochBase() != current.copied().activeBase()) {
            // A forced start may have lost queues there, so what is only here must be set aside.
            next = next.with(site.copiedUntil(0));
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
        long stored = local.replication().copied().untilMillis();
        if (copy.untilMillis() == 0 && stored != 0) {
            LOG.warn(
                    "vhost '{}': the copy lacks messages that it had, and is not complete until they are copied again",
                    local.name());
            change((current, image) -> current.with(site.copiedUntil(0)));
        } else if (copy.untilMillis() - stored > STORED_EVERY_MILLIS) {
            if (site.role() == Replication.Role.ACTIVE) {
                tell(new LinkRequest.Attach());
            }
            storeProgress();
            if (stored == 0) {
                LOG.info("vhost '{}': the copy is complete", local.name());
            }
        }
        if (stored != 0 && !hasTriedFormerLink) {
            hasTriedFormerLink = true;
            endFormerLink();
        }
    }

    /** Lets the next node that runs the link know the lag, even if the active cluster is gone by then. */
    void storeProgress() throws LinkException {
        long until = copy.untilMillis();
        change((current, image) -> until > current.copied().untilMillis()
                        && site.fault(current) == null
                        && site.epochBase() == current.copied().activeBase()
                ? current.with(site.copiedUntil(until))
                : current);
    }

    private void endFormerLink() throws LinkException {
        Optional<FormerLink> former = FormerLink.in(local.node().store().image(), local.name());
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
    public VhostCopy.Polled askActive(List<CopyCall.To> calls) throws LinkException {
        LinkAnswer answer = other.ask(new LinkRequest.Poll(definitions.digest(), alarm == null, calls));
        site = answer.site();
        ClusterImage image = local.node().store().cluster();
        Replication current = image.definitions().replication(local.name());
        if (!continues(current)
                || !aligned(current, image).equals(current)
                || answer.answers().size() != calls.size()) {
            throw new LinkException("the state of a cluster has changed; resynchronising");
        }
        definitions.follow(answer.definitions());
        return new VhostCopy.Polled(definitions.queues(), answer.answers());
    }

    @Override
    public List<CopyAnswer> askPassive(List<CopyCall.To> calls) throws LinkException {
        return local.ask(calls);
    }

    @Override
    public void setAside(String queue, RunSet ids, boolean isLastingOnly) throws LinkException {
        local.setAside(queue, ids, isLastingOnly, "the active cluster does not have them, and has not settled them");
    }

    /** Sends a request that changes the role of the other cluster. */
    void tell(LinkRequest request) throws LinkException {
        site = other.ask(request).site();
    }

    /** The other cluster at its last answer. */
    Site site() {
        return site;
    }

    VhostCopy copy() {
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
