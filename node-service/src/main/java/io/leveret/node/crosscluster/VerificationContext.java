package io.leveret.node.crosscluster;

import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives a {@link CopyVerifier} access to both clusters for one step. Blocking, and not thread-safe. */
final class VerificationContext implements CopyVerifier.Clusters, AutoCloseable {
    private final LocalVhost local;
    private final ReplicationLinks links;
    private final Runnable pause;
    private final RemoteClusterConnection remote;

    private VerificationContext(
            LocalVhost local, ReplicationLinks links, Runnable pause, RemoteClusterConnection remote) {
        this.local = local;
        this.links = links;
        this.pause = pause;
        this.remote = remote;
    }

    static VerificationContext connect(LocalVhost local, ReplicationLinks links, Runnable pause) throws LinkException {
        VhostReplicationState state = local.awaitCurrentImage().definitions().replication(local.name());
        for (int attempt = 0; ; attempt++) {
            RemoteClusterConnection remote = RemoteClusterConnection.connect(
                    state.source(), local.name(), attempt, local.services().clock());
            try {
                if (!remote.send(new LinkRequest.Hello()).site().pair().isSame(state.pair())) {
                    throw new LinkException("the other cluster is not the one that this vhost was copied from, has lost"
                            + " its data, or has not been copied yet. Nothing was compared: see 'passive status'");
                }
                return new VerificationContext(local, links, pause, remote);
            } catch (LinkException e) {
                remote.close();
                // Try the next node: this one may be partitioned from its cluster, or may have left it.
                if (attempt + 1 >= state.source().size()) {
                    throw e;
                }
            }
        }
    }

    /** Inspects queues using this node's metadata, which is current because this node applies replicated changes. */
    private QueueInspector localInspector() {
        return new QueueInspector(local.services(), local.services().store().cluster(), local.name());
    }

    @Override
    public int queueCount() {
        return localInspector().queueNames().size();
    }

    @Override
    public List<String> queuesAfter(String name) throws LinkException {
        return Stream.concat(
                        localInspector().namesAfter(name).stream(), new PairClient(remote).listQueues(name).stream())
                .distinct()
                .sorted()
                .limit(PairRequest.MAX_QUEUES)
                .toList();
    }

    @Override
    public QueueCopyResponse queryPassive(String queue, IdRangeSet ids) throws LinkException {
        return LocalVhost.await(localInspector().checksums(queue, ids));
    }

    @Override
    public QueueCopyResponse queryActive(String queue, IdRangeSet ids) throws LinkException {
        return new PairClient(remote).fetchChecksums(queue, ids);
    }

    @Override
    public Function<String, CopyVerifier.LinkProgress> linkProgress() throws LinkException {
        long readAtMillis = nowMillis();
        StandbyView view = links.localStatus(local.name());
        StandbyView.Link link = view == null ? null : view.link();
        if (view == null || link == null) {
            throw new LinkException("the replication link has moved to another node, or has ended. Try again");
        }
        Map<String, CopyVerifier.LinkProgress> byQueue = new HashMap<>();
        for (StandbyView.Copy copy : Objects.requireNonNullElse(view.queues(), List.<StandbyView.Copy>of())) {
            byQueue.put(
                    copy.name(),
                    toProgress(readAtMillis, copy.lagMillis(), copy.reason() == null ? link.reason() : copy.reason()));
        }
        CopyVerifier.LinkProgress vhostProgress = toProgress(readAtMillis, link.lagMillis(), link.reason());
        return queue -> byQueue.getOrDefault(queue, vhostProgress);
    }

    private static CopyVerifier.LinkProgress toProgress(
            long readAtMillis, @Nullable Long lagMillis, @Nullable String reason) {
        return new CopyVerifier.LinkProgress(lagMillis == null ? 0 : readAtMillis - lagMillis, reason);
    }

    @Override
    public long nowMillis() {
        return local.services().clock().currentTimeMillis();
    }

    @Override
    public void pause() {
        pause.run();
    }

    @Override
    public void close() {
        remote.close();
    }
}
