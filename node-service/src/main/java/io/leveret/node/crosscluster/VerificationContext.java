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

/** The two clusters during one step of a {@link CopyVerifier}. One thread; the methods block. */
final class VerificationContext implements CopyVerifier.Clusters, AutoCloseable {
    private final LocalVhost local;
    private final ReplicationLinks links;
    private final Runnable pause;
    private final RemoteClusterConnection other;

    private VerificationContext(
            LocalVhost local, ReplicationLinks links, Runnable pause, RemoteClusterConnection other) {
        this.local = local;
        this.links = links;
        this.pause = pause;
        this.other = other;
    }

    static VerificationContext connect(LocalVhost local, ReplicationLinks links, Runnable pause) throws LinkException {
        VhostReplicationState own = local.upToDate().definitions().replication(local.name());
        for (int first = 0; ; first++) {
            RemoteClusterConnection other = RemoteClusterConnection.connect(
                    own.source(), local.name(), first, local.node().clock());
            try {
                if (!other.ask(new LinkRequest.Hello()).site().pair().isSame(own.pair())) {
                    throw new LinkException("the other cluster is not the one that this vhost was copied from, has lost"
                            + " its data, or has not been copied yet. Nothing was compared: see 'standby status'");
                }
                return new VerificationContext(local, links, pause, other);
            } catch (LinkException e) {
                other.close();
                // One node may be cut off from its cluster, or may have left it.
                if (first + 1 >= own.source().size()) {
                    throw e;
                }
            }
        }
    }

    /** The node that runs the link has applied all definitions that the link has copied. */
    private QueueInspector here() {
        return new QueueInspector(local.node(), local.node().store().cluster(), local.name());
    }

    @Override
    public int queueCount() {
        return here().names().size();
    }

    @Override
    public List<String> queuesAfter(String name) throws LinkException {
        return Stream.concat(here().namesAfter(name).stream(), new PairClient(other).queues(name).stream())
                .distinct()
                .sorted()
                .limit(PairRequest.QUEUES_MAX)
                .toList();
    }

    @Override
    public QueueCopyResponse askPassive(String queue, IdRangeSet ids) throws LinkException {
        return LocalVhost.await(here().checksums(queue, ids));
    }

    @Override
    public QueueCopyResponse askActive(String queue, IdRangeSet ids) throws LinkException {
        return new PairClient(other).checksums(queue, ids);
    }

    @Override
    public Function<String, CopyVerifier.LinkProgress> copied() throws LinkException {
        long asked = nowMillis();
        StandbyView view = links.here(local.name());
        StandbyView.Link link = view == null ? null : view.link();
        if (view == null || link == null) {
            throw new LinkException("the replication link has moved to another node, or has ended. Try again");
        }
        Map<String, CopyVerifier.LinkProgress> queues = new HashMap<>();
        for (StandbyView.Copy each : Objects.requireNonNullElse(view.queues(), List.<StandbyView.Copy>of())) {
            queues.put(
                    each.name(),
                    copied(asked, each.lagMillis(), each.reason() == null ? link.reason() : each.reason()));
        }
        CopyVerifier.LinkProgress vhost = copied(asked, link.lagMillis(), link.reason());
        return queue -> queues.getOrDefault(queue, vhost);
    }

    private static CopyVerifier.LinkProgress copied(long asked, @Nullable Long lagMillis, @Nullable String reason) {
        return new CopyVerifier.LinkProgress(lagMillis == null ? 0 : asked - lagMillis, reason);
    }

    @Override
    public long nowMillis() {
        return local.node().clock().currentTimeMillis();
    }

    @Override
    public void pause() {
        pause.run();
    }

    @Override
    public void close() {
        other.close();
    }
}
