package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.WorkerPool;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the replication link of another cluster. Any node does, and keeps nothing between two requests but the latest
 * snapshots of the definitions and the {@link QueueTombstones}: the leaders have the sessions. Any thread. Bound: one request for each channel of an administrator.
 */
public final class LinkServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkServer.class);
    private static final int THREADS = 2;
    private static final int WAITING_MAX = 10_000;
    private static final int PAIR_ID_BYTES = 16;

    private final LinkServices node;
    private final WorkerPool polls = new WorkerPool("replication", THREADS, WAITING_MAX);

    /** Changes of role block, and must not hold up the polls of other vhosts. */
    private final WorkerPool changes = new WorkerPool("replication-roles", 1, WAITING_MAX);

    private final Map<VhostName, SnapshotCache> definitions = new ConcurrentHashMap<>();
    private final QueueTombstones ends = new QueueTombstones();

    public LinkServer(LinkServices node) {
        this.node = node;
        // Early, so that no image is newer than the ends.
        node.store().addEarlyListener(ends);
    }

    /** The stage does not fail: a refusal is an answer. */
    public CompletionStage<byte[]> answer(VhostName vhost, byte[] request) {
        // With older metadata a replaced leader could answer that nothing has changed.
        return node.store()
                .clusterUpToDate()
                .thenComposeAsync(image -> answer(image, vhost, LinkRequest.decode(request)), polls)
                .thenApplyAsync(LinkResponse::encode, polls)
                .exceptionally(LinkServer::refusal);
    }

    static byte[] refusal(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof LinkException
                || cause instanceof CodecException
                || cause instanceof DefinitionsUnavailableException) {
            return LinkResponse.refusal(String.valueOf(cause.getMessage()));
        }
        LOG.error("a replication request failed unexpectedly", cause);
        return LinkResponse.refusal(FaultIsolation.reason(cause));
    }

    private CompletionStage<LinkResponse> answer(ClusterImage image, VhostName vhost, LinkRequest request) {
        if (!new FeatureFlags(image).isEnabled(Feature.PASSIVE_CLUSTERS)) {
            return CompletableFuture.failedFuture(new LinkException(
                    "its feature flag " + Feature.PASSIVE_CLUSTERS.flag() + " is disabled. Upgrade all its nodes"));
        } else if (request instanceof LinkRequest.Poll poll) {
            return poll(image, vhost, poll, null);
        } else if (request instanceof LinkRequest.PollChanges changes) {
            return poll(image, vhost, changes.poll(), changes.sinceIndex());
        } else if (request instanceof LinkRequest.Hello) {
            return CompletableFuture.completedFuture(new LinkResponse(site(image, vhost), null, List.of()));
        }
        return CompletableFuture.supplyAsync(() -> change(new LocalVhost(node, vhost), request), changes);
    }

    private VhostSiteInfo site(ClusterImage image, VhostName vhost) {
        return VhostSiteInfo.of(node.store().storeId(), image, vhost);
    }

    /** @param sinceIndex null if the asker takes no {@link LinkResponse.Changes} */
    private CompletionStage<LinkResponse> poll(
            ClusterImage image, VhostName vhost, LinkRequest.Poll poll, @Nullable Long sinceIndex) {
        if (!poll.calls().stream()
                .map(QueueCopyRequest.Addressed::call)
                .allMatch(each -> each instanceof QueueCopyRequest.Pull || each instanceof QueueCopyRequest.Compare)) {
            throw new CodecException("a poll may only compare and pull");
        }
        definitions.keySet().retainAll(image.definitions().vhosts().keySet());
        SnapshotCache snapshots = definitions.computeIfAbsent(vhost, SnapshotCache::new);
        DefinitionsSnapshot earlier = sinceIndex == null ? null : snapshots.withDigest(poll.digest());
        DefinitionsSnapshot present = snapshots.of(image.definitions());
        boolean isSame = present.digest() == poll.digest();
        DefinitionsSnapshot whole = isSame || earlier != null ? null : present;
        LinkResponse.Changes changes = new LinkResponse.Changes(
                isSame || earlier == null ? null : SnapshotPatch.between(earlier, present),
                sinceIndex == null ? null : ends.between(vhost, sinceIndex, image.index()));
        return node.leaders()
                .ask(image, vhost, poll.calls(), poll.isTaking())
                .thenApply(answers -> new LinkResponse(site(image, vhost), whole, answers, changes));
    }

    private LinkResponse change(LocalVhost vhost, LinkRequest request) {
        try {
            if (request instanceof LinkRequest.Yield begin) {
                List<String> back = checkedWayBack(vhost, begin.back());
                vhost.change((current, image) ->
                        requireActive(current).withSource(back).with(VhostReplicationState.Role.YIELDING));
                LOG.info("vhost '{}': a switchover has begun, so publishers are blocked", vhost.name());
            } else if (request instanceof LinkRequest.HandOver handOver) {
                vhost.change((current, image) -> requireYielding(current, handOver.revision())
                        .with(VhostReplicationState.Role.PASSIVE)
                        .with(new VhostReplicationState.Pair(
                                current.pair().id(), current.pair().term() + 1))
                        .with(new VhostReplicationState.ReplicationProgress(0, handOver.epochBase(), 0, 0))
                        .with(current.history().unmarked()));
                LOG.info("vhost '{}' is passive after a switchover", vhost.name());
            } else if (request instanceof LinkRequest.Resume resume) {
                vhost.change((current, image) ->
                        requireYielding(current, resume.revision()).with(VhostReplicationState.Role.ACTIVE));
                LOG.warn("vhost '{}': the other cluster has cancelled the switchover", vhost.name());
            } else if (request instanceof LinkRequest.Mark mark) {
                vhost.change((current, image) -> marked(current, mark.follower()));
            } else {
                vhost.change((current, image) -> attached(requireActive(current)));
            }
            return new LinkResponse(site(node.store().cluster(), vhost.name()), null, List.of());
        } catch (LinkException e) {
            throw new CompletionException(e);
        }
    }

    /** The revision of a yielding vhost names its switchover, and must stay. */
    private VhostReplicationState attached(VhostReplicationState current) {
        if (!current.isPaired()) {
            return current.with(newPair());
        }
        return current.role() == VhostReplicationState.Role.ACTIVE ? current.revised() : current;
    }

    private static VhostReplicationState marked(VhostReplicationState current, String follower) {
        return current.role() == VhostReplicationState.Role.ACTIVE && current.isPaired()
                ? current.revised().with(current.history().markedBy(follower, current.revision() + 1))
                : current;
    }

    private VhostReplicationState.Pair newPair() {
        byte[] id = new byte[PAIR_ID_BYTES];
        node.randomness().fill(id);
        return new VhostReplicationState.Pair(HexFormat.of().formatHex(id), 0);
    }

    /** Nothing is blocked unless this cluster can replicate from the other one afterwards. */
    private List<String> checkedWayBack(LocalVhost vhost, List<String> given) throws LinkException {
        VhostReplicationState own = vhost.replication();
        List<String> back = given.isEmpty() ? own.source() : given;
        if (back.isEmpty()) {
            throw new LinkException(
                    "it has no address of this cluster yet. Give this cluster's AMQP URIs to 'standby switchover'");
        }
        try (RemoteClusterConnection other = RemoteClusterConnection.connect(back, vhost.name(), 0, node.clock())) {
            VhostSiteInfo site = other.ask(new LinkRequest.Hello()).site();
            if (!site.pair().isSame(own.pair()) || site.role() != VhostReplicationState.Role.PASSIVE) {
                throw new LinkException(RemoteClusterConnection.shown(back) + " is not its passive cluster");
            }
            return back;
        }
    }

    private static VhostReplicationState requireActive(VhostReplicationState current) throws LinkException {
        if (current.role() == VhostReplicationState.Role.PASSIVE) {
            throw new LinkException("its vhost is passive");
        }
        return current;
    }

    private static VhostReplicationState requireYielding(VhostReplicationState current, long revision)
            throws LinkException {
        if (current.role() != VhostReplicationState.Role.YIELDING || current.revision() != revision) {
            throw new LinkException("the switchover has ended there");
        }
        return current;
    }

    @Override
    public void close() {
        polls.close();
        changes.close();
    }
}
