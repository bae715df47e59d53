package io.leveret.node.server.lifecycle;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.raft.ForceBoot;
import io.leveret.node.cluster.raft.MemberState;
import io.leveret.node.cluster.raft.MetadataDirectory;
import io.leveret.node.cluster.raft.NodeRenamer;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.spi.KnownMembers;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SystemClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How a node enters and leaves its cluster on an operator's command, and what it tells other nodes. Any thread. */
public final class MemberCommands implements MemberControl {
    private static final Logger LOG = LoggerFactory.getLogger(MemberCommands.class);

    private static final Duration LEAVE_WITHIN = Duration.ofMinutes(2);
    private static final Duration CONTACT_WITHIN = Duration.ofSeconds(30);

    /** The process, which owns the broker. */
    public interface Host {
        /** Null while there is none. */
        @Nullable
        OpenBroker broker();

        /** Runs a command, and keeps the broker from starting meanwhile. Refuses unless it is stopped. */
        <T> T whileStopped(Command<T> command);

        /** Opens a broker for one attempt of {@link ClusterLeave}. Within {@link #whileStopped}. */
        Optional<List<QueueName>> tryToLeave(Duration within) throws IOException, InterruptedException;
    }

    /** The parts of a broker that answer other nodes, also while it starts. */
    public interface OpenBroker {
        RatisMetadataStore store();

        ForceBootMonitor forceBoots();

        /** Completes when the broker must be closed and started again. Others may complete it. A blocked start fails. */
        CompletableFuture<RestartReason> restartReason();
    }

    /** Work of an operator's command. */
    @FunctionalInterface
    public interface Command<T> {
        T run() throws IOException, InterruptedException;
    }

    private final NodeConfig config;
    private final String version;
    private final Host host;
    private final ProcessState state;
    private final ClusterJoin entry;
    private final DataDirectoryReset folder;
    private final DataDirectoryCheck admission;
    private final DataDirectory ownData;
    private final NodeClock clock = new SystemClock();

    public MemberCommands(
            NodeConfig config,
            String version,
            Host host,
            ProcessState state,
            ClusterJoin entry,
            DataDirectoryReset folder,
            DataDirectoryCheck admission) {
        this.config = config;
        this.version = version;
        this.host = host;
        this.state = state;
        this.entry = entry;
        this.folder = folder;
        this.admission = admission;
        this.ownData = new DataDirectory(config.data(), null);
    }

    /** See {@code NodeControl.forceBoot}. */
    public void forceBoot() {
        host.whileStopped(() -> {
            Optional<Roster> own = entry.stored();
            // It waits only for the cluster that claims it. Its own may have other nodes, so it is not forced.
            if (own.isEmpty() || !entry.files().rejectClaim(own.get())) {
                force(Set.of());
            }
            return true;
        });
    }

    private void force(Set<NodeName> forgotten) throws IOException {
        Roster roster = entry.stored()
                .orElseThrow(() -> new IOException(
                        "cannot force_boot: this node has no metadata. Run it on a node that has the cluster's data"));
        List<MajorityReport> serving =
                entry.others().ask(roster, Set.of(), any -> true).join();
        if (!serving.isEmpty()) {
            throw new IOException(serving.get(0).node() + " is still serving this cluster, so force_boot would cause a"
                    + " split brain. Start this node with start_app");
        }
        ownData.change(() -> ForceBoot.prepare(folder.metadata(), forgotten));
    }

    @Override
    public ClusterImage storedMetadata() {
        return host.whileStopped(() -> ForceBoot.preview(folder.metadata()));
    }

    @Override
    public void forgetOffline(NodeName node) {
        if (node.equals(config.nodeName())) {
            throw new IllegalStateException("a node cannot forget itself. Run the command on the node that remains");
        }
        host.whileStopped(() -> {
            force(Set.of(node));
            return true;
        });
    }

    @Override
    public void rename(NodeName to) {
        host.whileStopped(() -> {
            if (!hasData()) {
                throw new IOException("this node has no data. Just start it under the new name");
            }
            ownData.change(() -> NodeRenamer.order(folder.metadata(), to));
            return true;
        });
    }

    @Override
    public void calledBy(NodeName node, String clusterId, @Nullable String control) {
        if (config.standby() == null && unchecked(() -> admission.calledBy(node, clusterId, control))) {
            OpenBroker running = host.broker();
            if (running != null) {
                running.restartReason()
                        .complete(RestartReason.of(
                                "it serves a cluster of its own, but " + node + " counts it as a member"));
            }
        }
    }

    @Override
    public PeerStartupReport opinionOf(NodeName asking) {
        OpenBroker running = host.broker();
        return unchecked(() -> admission.opinionOf(asking, running == null ? null : running.store()));
    }

    @Override
    public MajorityReport standing(NodeName asking) {
        OpenBroker running = host.broker();
        if (running == null || state.isStarting()) {
            throw new IllegalStateException("the broker is not running");
        }
        return unchecked(() -> running.forceBoots().standing(asking));
    }

    @Override
    public ForceBootReport forceBootReport() {
        return unchecked(() -> ForceBootReport.read(MetadataDirectory.in(config.data())));
    }

    @Override
    public KnownMembers known() {
        OpenBroker running = host.broker();
        return new MemberStatus(config, unchecked(entry::stored).orElse(null), running == null ? null : running.store())
                .known(state.name(), version, entry.obstacle());
    }

    @Override
    public List<String> features() {
        return unchecked(new FeatureFile(config.data())::read);
    }

    @Override
    public DiscoveryResponse greeting() {
        return unchecked(entry::greeting);
    }

    @Override
    public ResetResult reset(ResetMode how) {
        return host.whileStopped(() -> {
            boolean hasOthers = how != ResetMode.FORCED
                    && hasData()
                    && entry.stored().orElseThrow().members().size() > 1;
            StoredMetadata before = hasOthers ? ownData.locked(folder::stored) : StoredMetadata.NONE;
            List<QueueName> lost = hasOthers ? leave() : List.of();
            ResetResult left = new ResetResult(lost, ownData.locked(() -> folder.reset(how, before)));
            LOG.info("this node was reset: it has no queues, and belongs to no cluster");
            return left;
        });
    }

    /** @throws IOException when the node has no log, and must not be taken for empty */
    private boolean hasData() throws IOException {
        MemberState stored = folder.metadata().state();
        if (stored.awaitsLog()) {
            throw new IOException("node " + config.nodeName()
                    + " keeps its data: it has messages, and still waits for the metadata of its"
                    + " cluster. Start it while the other nodes run, and try again."
                    + " 'force_reset' deletes the data, even if messages are lost");
        }
        return stored.hasLog();
    }

    private List<QueueName> leave() throws IOException, InterruptedException {
        long end = clock.nanoTime() + LEAVE_WITHIN.toNanos();
        state.leaving();
        try {
            ownData.change(() -> {
                entry.claim();
                admission.awaitLeaving(end);
            });
        } catch (NodeRemovedException e) {
            return List.of();
        } finally {
            entry.entered();
            state.stopped();
        }
        // The peers may have objected to the log.
        hasData();
        while (true) {
            Optional<List<QueueName>> lost = host.tryToLeave(Duration.ofNanos(Math.max(0, end - clock.nanoTime())));
            if (lost.isPresent()) {
                return lost.get();
            }
            LOG.warn(
                    "other nodes failed while this node was leaving, so it stays in the cluster until its queues are safe");
        }
    }

    @Override
    public Optional<ResetResult> join(String control, ResetMode how) {
        return host.whileStopped(() -> {
            Roster cluster = entry.clusterOf(control, CONTACT_WITHIN);
            if (entry.isMemberOf(cluster)) {
                return Optional.empty();
            }
            ResetResult left = reset(how);
            ownData.change(() -> entry.enter(cluster, true));
            return Optional.of(left);
        });
    }

    @Override
    public void updateMembers(String control) {
        host.whileStopped(() -> {
            Roster cluster = entry.clusterOf(control, CONTACT_WITHIN);
            if (!entry.isMemberOf(cluster)) {
                throw new IOException("this node is not a member of the cluster at " + control + ". Use join_cluster");
            }
            ownData.change(() -> entry.enter(cluster, false));
            return true;
        });
    }

    public static <T> T unchecked(Command<T> command) {
        try {
            return command.run();
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new IllegalStateException("this node is stopping", e);
        }
    }
}
