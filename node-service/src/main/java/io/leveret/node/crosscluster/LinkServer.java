package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterImage;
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
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves replication requests from a passive cluster, on any node of the active one. Per-queue state is kept by the
 * queue leaders, so this class holds only recent definition snapshots and the {@link QueueTombstones}. Each client
 * channel, which needs an administrator, has at most one request in flight. Thread-safe.
 */
public final class LinkServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkServer.class);
    private static final int THREADS = 2;
    private static final int MAX_QUEUED_REQUESTS = 10_000;
    private static final int PAIR_ID_BYTES = 16;

    private final LinkServices services;
    private final WorkerPool pollPool = new WorkerPool("replication", THREADS, MAX_QUEUED_REQUESTS);

    /** Runs active/passive role changes, which block and so must not delay replication of other vhosts. */
    private final WorkerPool rolePool = new WorkerPool("replication-roles", 1, MAX_QUEUED_REQUESTS);

    private final Map<VhostName, SnapshotCache> snapshotsByVhost = new ConcurrentHashMap<>();
    private final QueueTombstones tombstones = new QueueTombstones();

    public LinkServer(LinkServices services) {
        this.services = services;
        // Register as an early listener, so that a queue deletion is recorded before any request can see it.
        services.store().addEarlyListener(tombstones);
    }

    /** Handles a request from a passive cluster. The stage never fails: errors are encoded in the response. */
    public CompletionStage<byte[]> handle(VhostName vhost, byte[] request) {
        // Wait for up-to-date metadata, or a stale queue leader could report that nothing has changed.
        return services.store()
                .clusterUpToDate()
                .thenComposeAsync(image -> handle(image, vhost, LinkRequest.decode(request)), pollPool)
                .thenApplyAsync(LinkResponse::encode, pollPool)
                .exceptionally(LinkServer::toRefusal);
    }

    static byte[] toRefusal(Throwable e) {
        Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
        if (cause instanceof LinkException
                || cause instanceof CodecException
                || cause instanceof DefinitionsUnavailableException
                || cause instanceof RejectedExecutionException) {
            return LinkResponse.encodeRefusal(String.valueOf(cause.getMessage()));
        }
        LOG.error("a replication request failed unexpectedly", cause);
        return LinkResponse.encodeRefusal(FaultIsolation.describe(cause));
    }

    private CompletionStage<LinkResponse> handle(ClusterImage image, VhostName vhost, LinkRequest request) {
        if (!image.isEnabled(Feature.PASSIVE_CLUSTERS)) {
            return CompletableFuture.failedFuture(new LinkException(
                    "its feature flag " + Feature.PASSIVE_CLUSTERS.flag() + " is disabled. Upgrade all its nodes"));
        } else if (request instanceof LinkRequest.Poll poll) {
            return handlePoll(image, vhost, poll, null)
                    .thenApply(response -> response.withoutBinaryKeys().withoutSessions(poll.requests()));
        } else if (request instanceof LinkRequest.PollChanges changes) {
            return handlePoll(image, vhost, changes.poll(), changes.sinceIndex())
                    .thenApply(response -> changes.acceptsBinaryKeys() ? response : response.withoutBinaryKeys())
                    .thenApply(response -> changes.acceptsSessions()
                            ? response
                            : response.withoutSessions(changes.poll().requests()));
        } else if (request instanceof LinkRequest.Hello) {
            return CompletableFuture.completedFuture(new LinkResponse(localSite(image, vhost), null, List.of()));
        }
        return CompletableFuture.supplyAsync(() -> changeState(new LocalVhost(services, vhost), request), rolePool);
    }

    private VhostSiteInfo localSite(ClusterImage image, VhostName vhost) {
        return VhostSiteInfo.of(services.store().storeId(), image, vhost);
    }

    /** Serves one replication round. {@code sinceIndex} is null if the peer is too old for incremental changes. */
    private CompletionStage<LinkResponse> handlePoll(
            ClusterImage image, VhostName vhost, LinkRequest.Poll poll, @Nullable Long sinceIndex) {
        if (!poll.requests().stream()
                .map(QueueCopyRequest.Addressed::request)
                .allMatch(request ->
                        request instanceof QueueCopyRequest.Pull || request instanceof QueueCopyRequest.Compare)) {
            throw new CodecException("a poll may only compare and pull");
        }
        snapshotsByVhost.keySet().retainAll(image.definitions().vhosts().keySet());
        SnapshotCache snapshots = snapshotsByVhost.computeIfAbsent(vhost, SnapshotCache::new);
        DefinitionsSnapshot previous = sinceIndex == null ? null : snapshots.findByDigest(poll.digest());
        DefinitionsSnapshot current = snapshots.snapshotOf(image.definitions());
        boolean isUnchanged = current.digest() == poll.digest();
        DefinitionsSnapshot fullSnapshot = isUnchanged || previous != null ? null : current;
        LinkResponse.Changes changes = new LinkResponse.Changes(
                isUnchanged || previous == null ? null : SnapshotPatch.between(previous, current),
                sinceIndex == null ? null : tombstones.between(vhost, sinceIndex, image.index()),
                image.isEnabled(Feature.DELAYED_RETRY),
                image.isEnabled(Feature.BINARY_ROUTING_KEYS),
                image.isEnabled(Feature.MQTT_SESSIONS));
        return services.leaders()
                .dispatch(image, vhost, poll.requests(), poll.acceptsMessages())
                .thenApply(responses -> new LinkResponse(localSite(image, vhost), fullSnapshot, responses, changes));
    }

    private LinkResponse changeState(LocalVhost vhost, LinkRequest request) {
        try {
            if (request instanceof LinkRequest.Yield yieldRequest) {
                List<String> returnUris = verifyReturnUris(vhost, yieldRequest.returnUris());
                vhost.updateState((current, image) ->
                        requireActive(current).withSource(returnUris).with(VhostReplicationState.Role.YIELDING));
                LOG.info("vhost '{}': a switchover has begun, so publishers are blocked", vhost.name());
            } else if (request instanceof LinkRequest.HandOver handOver) {
                vhost.updateState((current, image) -> requireYielding(current, handOver.revision())
                        .with(VhostReplicationState.Role.PASSIVE)
                        .with(new VhostReplicationState.Pair(
                                current.pair().id(), current.pair().term() + 1))
                        .with(new VhostReplicationState.Progress(0, handOver.epochBase(), 0, 0))
                        .with(current.history().withoutMark()));
                LOG.info("vhost '{}' is passive after a switchover", vhost.name());
            } else if (request instanceof LinkRequest.Resume resume) {
                vhost.updateState((current, image) ->
                        requireYielding(current, resume.revision()).with(VhostReplicationState.Role.ACTIVE));
                LOG.warn("vhost '{}': the other cluster has cancelled the switchover", vhost.name());
            } else if (request instanceof LinkRequest.Mark mark) {
                vhost.updateState((current, image) -> addMark(current, mark.follower()));
            } else {
                vhost.updateState((current, image) -> attach(requireActive(current)));
            }
            return new LinkResponse(localSite(services.store().cluster(), vhost.name()), null, List.of());
        } catch (LinkException e) {
            throw new CompletionException(e);
        }
    }

    /** Pairs an unpaired vhost, or else bumps its revision, unless a switchover is using that revision as its id. */
    private VhostReplicationState attach(VhostReplicationState current) {
        if (!current.isPaired()) {
            return current.with(newPair());
        }
        return current.role() == VhostReplicationState.Role.ACTIVE ? current.nextRevision() : current;
    }

    private static VhostReplicationState addMark(VhostReplicationState current, String follower) {
        return current.role() == VhostReplicationState.Role.ACTIVE && current.isPaired()
                ? current.nextRevision().with(current.history().withFollowerMark(follower, current.revision() + 1))
                : current;
    }

    private VhostReplicationState.Pair newPair() {
        byte[] id = new byte[PAIR_ID_BYTES];
        services.randomness().fill(id);
        return new VhostReplicationState.Pair(HexFormat.of().formatHex(id), 0);
    }

    /** Verifies that this cluster could replicate in reverse, before a switchover blocks any publishers. */
    private List<String> verifyReturnUris(LocalVhost vhost, List<String> provided) throws LinkException {
        VhostReplicationState local = vhost.replication();
        List<String> uris = provided.isEmpty() ? local.source() : provided;
        if (uris.isEmpty()) {
            throw new LinkException(
                    "it has no address of this cluster yet. Give this cluster's AMQP URIs to 'passive switchover'");
        }
        try (RemoteClusterConnection remote =
                RemoteClusterConnection.connect(uris, vhost.name(), 0, services.clock())) {
            VhostSiteInfo site = remote.send(new LinkRequest.Hello()).site();
            if (!site.pair().isSame(local.pair()) || site.role() != VhostReplicationState.Role.PASSIVE) {
                throw new LinkException(RemoteClusterConnection.redact(uris) + " is not its passive cluster");
            }
            return uris;
        }
    }

    private static VhostReplicationState requireActive(VhostReplicationState current) throws LinkException {
        if (current.role() == VhostReplicationState.Role.PASSIVE) {
            throw new LinkException("its vhost is passive");
        }
        return current;
    }

    private static VhostReplicationState requireYielding(VhostReplicationState state, long revision)
            throws LinkException {
        if (state.role() != VhostReplicationState.Role.YIELDING || state.revision() != revision) {
            throw new LinkException("the switchover has ended there");
        }
        return state;
    }

    @Override
    public void close() {
        pollPool.close();
        rolePool.close();
    }
}
