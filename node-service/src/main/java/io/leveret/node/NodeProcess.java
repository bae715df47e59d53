package io.leveret.node;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.discovery.Greeting;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFile;
import io.leveret.node.cluster.metadata.ForceBoot;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.MetadataFolder;
import io.leveret.node.cluster.metadata.MetadataSettings;
import io.leveret.node.cluster.metadata.Renaming;
import io.leveret.node.cluster.metadata.Standing;
import io.leveret.node.control.ControlScope;
import io.leveret.node.control.KnownMembers;
import io.leveret.node.control.MemberControl;
import io.leveret.node.control.NodeControl;
import io.leveret.node.prometheus.BrokerMetrics;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.FolderLock;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.standby.Standby;
import io.leveret.node.standby.StandbySettings;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.upgrade.StoredVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of a node. Its broker can be stopped and started while the process runs (stop_app, start_app).
 *
 * <pre>
 * stopped --startBroker()--> starting --> running <--> paused (no majority)
 *    ^                                       |
 *    '------- stopping <---stopBroker()------'
 * </pre>
 *
 * <p>A standby is in the state waiting before it starts, as long as another process has the data folder. A stopped
 * node is in the state leaving while it is reset.
 */
final class NodeProcess implements NodeControl, MemberControl {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final Duration LEAVE_WITHIN = Duration.ofMinutes(2);
    private static final Duration CONTACT_WITHIN = Duration.ofSeconds(30);

    private final NodeConfig config;
    private final FaultHandler faults;
    private final String version;
    private final @Nullable TlsMaterial tls;
    private final Object lock = new Object();
    private final ProcessState state;
    private final NodeClock clock = new SystemClock();
    private final Randomness randomness = new SecureRandomness();
    private final DataFolder ownData;
    private final ClusterEntry entry;
    private final BlockingThread restarts;
    private final CompletableFuture<Boolean> hasRun = new CompletableFuture<>();
    private volatile @Nullable Broker broker;
    private volatile @Nullable Standby waiting;
    /** Aborts a start that is under way, because it may wait for other nodes for as long as they are down. */
    private volatile boolean isStopAsked;

    /**
     * @param tls null when TLS is not configured
     * @param readiness receives whether clients can be served
     */
    NodeProcess(
            NodeConfig config,
            FaultHandler faults,
            String version,
            @Nullable TlsMaterial tls,
            Consumer<Boolean> readiness) {
        this.config = config;
        this.faults = faults;
        this.version = version;
        this.tls = tls;
        this.state = new ProcessState(readiness);
        this.restarts = new BlockingThread("restart", fault -> faults.fatal(String.valueOf(fault.getMessage()), fault));
        this.ownData = new DataFolder(config.data(), null);
        this.entry = new ClusterEntry(config, clock, randomness, () -> isStopAsked);
    }

    @Override
    public @Nullable ControlScope scope() {
        Broker running = broker;
        return running == null || state.isStarting() ? null : running.controlScope();
    }

    /** Empty while the broker is stopped or starting. */
    Optional<BrokerMetrics> metrics() {
        Broker running = broker;
        return running == null || state.isStarting() ? Optional.empty() : running.metrics();
    }

    @Override
    public String state() {
        return state.name();
    }

    /**
     * The start with the process. Returns when the broker runs. An operator may stop it before that, to reset it or to
     * force its boot. That is no failure: this then waits for the next {@link #startBroker}.
     *
     * @throws IllegalStateException when the broker cannot start
     */
    void boot() {
        synchronized (lock) {
            startUnlessStopped();
        }
        hasRun.join();
    }

    private void startUnlessStopped() {
        try {
            startBroker();
        } catch (IllegalStateException e) {
            if (!isStopAsked) {
                throw e;
            }
            LOG.info("the broker was stopped while it started");
        }
    }

    @Override
    public void startBroker() {
        synchronized (lock) {
            if (broker != null) {
                return;
            }
            boolean isRunning = false;
            Broker started = null;
            try {
                do {
                    started = open();
                    broker = started;
                    if (isStopAsked) {
                        throw new IllegalStateException("the broker was stopped while it started");
                    }
                } while (!start(started));
                isRunning = true;
            } catch (IOException | ExecutionException e) {
                throw new IllegalStateException(e.getMessage(), e);
            } catch (InterruptedException e) {
                Interruption.keep();
                throw new IllegalStateException("interrupted while the broker started", e);
            } finally {
                if (!isRunning) {
                    state.stopped();
                    broker = null;
                    if (started != null) {
                        started.abandon();
                    }
                }
            }
            state.running();
            hasRun.complete(true);
        }
    }

    /** Returns false if a forced start has left this node behind. The broker is closed then, and the next one returns. */
    private boolean start(Broker opened) throws IOException, InterruptedException, ExecutionException {
        ForceBootWatch watch = opened.forceBoots();
        try {
            opened.start();
        } catch (ExecutionException e) {
            if (!watch.leftBehind().isDone()) {
                throw e;
            }
            opened.abandon();
            withFolder(watch::prepareReturn);
            return false;
        }
        watch.leftBehind().thenRun(() -> restarts.execute(() -> restart(opened)));
        return true;
    }

    /** The broker was paused while another node was forced to go on. It returns like one that has crashed. */
    private void restart(Broker paused) {
        synchronized (lock) {
            if (broker == paused && !isStopAsked) {
                LOG.warn("another node went on without this one after a force_boot, so the broker starts again");
                state.stopping();
                broker = null;
                paused.abandon();
                startUnlessStopped();
            }
        }
    }

    private Broker open() throws IOException, InterruptedException {
        StandbySettings settings = config.standby();
        if (settings == null) {
            state.starting();
            withFolder(() -> {
                PartSettings.upgrade(config).run();
                ownData.finishReset(randomness, clock);
                entry.find();
            });
            return new Broker(config, ownData, faults, version, tls, state::paused);
        }
        StoredVersions.requireCurrent(config.data());
        state.waiting();
        Standby standby = new Standby(config.data(), settings, clock, faults);
        waiting = standby;
        if (isStopAsked) {
            standby.stop();
        }
        Standby.Turn turn = standby.await(this::rehearse);
        state.starting();
        DataFolder data = new DataFolder(turn.folder(), turn.lease());
        return new Broker(config, data, faults, version, tls, state::paused);
    }

    /**
     * Starts a broker on an empty folder and ends it again. Loading the code takes most of the time of a start, and a
     * standby has that time while it waits.
     */
    private void rehearse() {
        LOG.info("rehearsing the start on an empty folder");
        try {
            Path empty = Files.createTempDirectory("leveret-rehearsal");
            try {
                Broker rehearsed =
                        new Broker(config, new DataFolder(empty, null), faults, version, tls, isPaused -> {});
                broker = rehearsed;
                try {
                    rehearsed.rehearse();
                } finally {
                    broker = null;
                    rehearsed.abandon();
                }
            } finally {
                FileTree.delete(empty);
            }
            LOG.info("the rehearsal is over");
        } catch (IOException | ExecutionException e) {
            LOG.warn("the start could not be rehearsed, so a takeover will take longer: {}", e.toString());
        } catch (InterruptedException e) {
            Interruption.keep();
        }
    }

    @Override
    public void stopBroker() {
        isStopAsked = true;
        Standby standby = waiting;
        if (standby != null) {
            standby.stop();
        }
        Broker starting = broker;
        if (state.isStarting() && starting != null) {
            starting.abandon();
        }
        synchronized (lock) {
            isStopAsked = false;
            Broker running = broker;
            if (running == null) {
                return;
            }
            state.stopping();
            try {
                running.stop();
            } catch (InterruptedException e) {
                Interruption.keep();
            }
            broker = null;
            state.stopped();
        }
    }

    /** Ends the broker for good, without handing its queues over. */
    void abandon() {
        isStopAsked = true;
        hasRun.complete(false);
        Broker running = broker;
        if (running != null) {
            running.abandon();
        }
    }

    @Override
    public void forceBoot() {
        whileStopped(() -> {
            force(Set.of());
            return true;
        });
    }

    private void force(Set<NodeName> forgotten) throws IOException {
        Roster roster = entry.stored().orElseThrow(() -> new IOException("this node has no metadata to continue with"));
        List<Standing> serving = new OtherSide(config, clock, randomness)
                .ask(roster, Set.of(), any -> true)
                .join();
        if (!serving.isEmpty()) {
            throw new IOException(serving.get(0).node()
                    + " serves this cluster, which a forced start would split. Start this node with start_app");
        }
        withFolder(() -> ForceBoot.prepare(metadata(), forgotten));
    }

    private MetadataSettings metadata() throws IOException {
        return PartSettings.of(config, config.data(), version, null).metadata(config.data());
    }

    @Override
    public ClusterImage storedMetadata() {
        return whileStopped(() -> ForceBoot.preview(metadata()));
    }

    @Override
    public void forgetOffline(NodeName node) {
        if (node.equals(config.nodeName())) {
            throw new IllegalStateException("a node cannot forget itself. Run the command on the node that remains");
        }
        whileStopped(() -> {
            force(Set.of(node));
            return true;
        });
    }

    @Override
    public void rename(NodeName to) {
        whileStopped(() -> {
            if (!entry.hasData()) {
                throw new IOException("this node has no data. Just start it under the new name");
            }
            withFolder(() -> new Renaming(config.nodeName(), to).store(metadata()));
            return true;
        });
    }

    @Override
    public Standing standing(NodeName asking, @Nullable String clusterId) {
        Broker running = broker;
        if (running == null || state.isStarting()) {
            throw new IllegalStateException("the broker does not run");
        }
        return unchecked(() -> running.forceBoots().standing(asking, clusterId));
    }

    @Override
    public ForceBootReport forceBootReport() {
        return unchecked(() -> ForceBootReport.read(MetadataFolder.in(config.data())));
    }

    @Override
    public MemberControl member() {
        return this;
    }

    @Override
    public KnownMembers known() {
        Broker running = broker;
        return new MemberStatus(config, unchecked(entry::stored).orElse(null), running == null ? null : running.store())
                .known(state(), version, entry.obstacle());
    }

    @Override
    public List<String> features() {
        return unchecked(new FeatureFile(config.data())::read);
    }

    @Override
    public Greeting greeting() {
        return unchecked(entry::greeting);
    }

    @Override
    public List<QueueName> reset(boolean isForced) {
        return whileStopped(() -> {
            boolean hasOthers = !isForced
                    && entry.hasData()
                    && entry.stored().orElseThrow().members().size() > 1;
            List<QueueName> lost = hasOthers ? leave() : List.of();
            withFolder(() -> ownData.reset(randomness, clock));
            LOG.info("this node was reset: it has no data, and belongs to no cluster");
            return lost;
        });
    }

    private List<QueueName> leave() throws IOException, InterruptedException {
        withFolder(entry::claim);
        long end = clock.nanoTime() + LEAVE_WITHIN.toNanos();
        while (true) {
            Optional<List<QueueName>> lost = tryToLeave(Duration.ofNanos(Math.max(0, end - clock.nanoTime())));
            if (lost.isPresent()) {
                return lost.get();
            }
            LOG.warn("other nodes failed while this one left, so it takes part again until its queues are safe");
        }
    }

    private Optional<List<QueueName>> tryToLeave(Duration within) throws IOException, InterruptedException {
        Broker leaving = new Broker(config, ownData, faults, version, tls, isPaused -> {});
        state.leaving();
        broker = leaving;
        try {
            return leaving.leave(isStopAsked ? Duration.ZERO : within);
        } finally {
            leaving.abandon();
            broker = null;
            state.stopped();
        }
    }

    @Override
    public Optional<List<QueueName>> join(String control) {
        return whileStopped(() -> {
            Roster cluster = entry.clusterOf(control, CONTACT_WITHIN);
            if (entry.isMemberOf(cluster)) {
                return Optional.empty();
            }
            List<QueueName> lost = reset(false);
            withFolder(() -> entry.enter(cluster, true));
            return Optional.of(lost);
        });
    }

    @Override
    public void updateMembers(String control) {
        whileStopped(() -> {
            Roster cluster = entry.clusterOf(control, CONTACT_WITHIN);
            if (!entry.isMemberOf(cluster)) {
                throw new IOException(
                        "the node at " + control + " does not have this one in its cluster. Use join_cluster");
            }
            withFolder(() -> entry.enter(cluster, false));
            return true;
        });
    }

    /** Work of an operator's command. */
    @FunctionalInterface
    private interface Command<T> {
        T run() throws IOException, InterruptedException;
    }

    /** Work on the files of a broker that is closed. */
    @FunctionalInterface
    private interface FileWork {
        void run() throws IOException;
    }

    private <T> T whileStopped(Command<T> command) {
        if (config.standby() != null) {
            throw new IllegalStateException("a node with a standby belongs to no cluster");
        }
        // A start holds the lock for as long as it waits for other nodes.
        if (!state.isStarting()) {
            synchronized (lock) {
                if (broker == null) {
                    return unchecked(command);
                }
            }
        }
        throw new IllegalStateException("the broker must be stopped first");
    }

    private static <T> T unchecked(Command<T> command) {
        try {
            return command.run();
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new IllegalStateException("this node is stopping", e);
        }
    }

    private void withFolder(FileWork work) throws IOException {
        FolderLock held = ownData.lockWithoutLease();
        try {
            work.run();
        } finally {
            held.close();
        }
    }
}
