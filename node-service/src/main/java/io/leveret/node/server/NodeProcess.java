package io.leveret.node.server;

import io.leveret.model.QueueName;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.control.spi.NodeControl;
import io.leveret.node.metrics.prometheus.BrokerMetrics;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.server.lifecycle.ClusterJoin;
import io.leveret.node.server.lifecycle.DataDirectory;
import io.leveret.node.server.lifecycle.DataDirectoryCheck;
import io.leveret.node.server.lifecycle.DataDirectoryReset;
import io.leveret.node.server.lifecycle.MemberCommands;
import io.leveret.node.server.lifecycle.NodeRemovedException;
import io.leveret.node.server.lifecycle.ProcessState;
import io.leveret.node.server.lifecycle.RestartReason;
import io.leveret.node.setaside.SetAsideQueue;
import io.leveret.node.setaside.SetAsideStore;
import io.leveret.node.sharedstorage.Standby;
import io.leveret.node.sharedstorage.StandbySettings;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.upgrade.StoredVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
public final class NodeProcess implements NodeControl, MemberCommands.Host {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    private final NodeConfig config;
    private final FaultHandler faults;
    private final String version;
    private final @Nullable TlsMaterial tls;
    private final Object lock = new Object();
    private final ProcessState state;
    private final NodeClock clock = new SystemClock();
    private final Randomness randomness = new SecureRandomness();
    private final DataDirectory ownData;
    private final ClusterJoin entry;
    private final SetAsideStore setAside;
    private final DataDirectoryReset folder;
    private final DataDirectoryCheck admission;
    private final MemberCommands commands;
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
    public NodeProcess(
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
        this.ownData = new DataDirectory(config.data(), null);
        this.entry = new ClusterJoin(config, clock, randomness, () -> isStopAsked);
        this.setAside = new SetAsideStore(config.data(), clock);
        this.folder = new DataDirectoryReset(config, entry, setAside, faults, version);
        this.admission = new DataDirectoryCheck(config, entry, folder, clock);
        this.commands = new MemberCommands(config, version, this, state, entry, folder, admission);
    }

    @Override
    public @Nullable ControlContext scope() {
        Broker running = broker;
        return running == null || state.isStarting() ? null : running.controlScope();
    }

    /** In any state of the broker. Empty if their folder cannot be read. */
    public Optional<Long> messagesSetAside() {
        return Optional.ofNullable(setAside.glance())
                .map(all -> all.stream().mapToLong(SetAsideQueue::messages).sum());
    }

    /** Empty while the broker is stopped or starting. */
    public Optional<BrokerMetrics> metrics() {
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
    public void boot() {
        synchronized (lock) {
            startUnlessStopped();
        }
        hasRun.join();
    }

    private void startUnlessStopped() {
        try {
            startBroker();
        } catch (NodeRemovedException e) {
            LOG.error("{}", e.getMessage());
        } catch (IllegalStateException e) {
            if (!isStopAsked) {
                throw e;
            }
            LOG.info("the broker was stopped during startup");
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
                        throw new IllegalStateException("the broker was stopped during startup");
                    }
                } while (!start(started));
                isRunning = true;
            } catch (IOException | ExecutionException e) {
                throw new IllegalStateException(e.getMessage(), e);
            } catch (InterruptedException e) {
                Interruption.keep();
                throw new IllegalStateException("interrupted during startup", e);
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

    /** Returns false when the broker must start again. The broker is closed then, and the data folder is prepared for the next one. */
    private boolean start(Broker opened) throws IOException, InterruptedException, ExecutionException {
        try {
            opened.start();
        } catch (ExecutionException e) {
            if (!opened.restartReason().isDone()) {
                throw e;
            }
        }
        if (opened.restartReason().isDone()) {
            giveUp(opened);
            return false;
        }
        opened.restartReason().thenRun(() -> restarts.execute(() -> restart(opened)));
        return true;
    }

    private void giveUp(Broker failed) throws IOException {
        RestartReason restartReason = failed.restartReason().join();
        LOG.warn("restarting the broker: {}", restartReason.why());
        broker = null;
        failed.abandon();
        ownData.change(() -> folder.prepareAfter(restartReason, failed.known(), failed.heldAtStart()));
    }

    /** A running broker returns like one that has crashed. */
    private void restart(Broker running) {
        synchronized (lock) {
            if (broker == running && !isStopAsked) {
                state.stopping();
                MemberCommands.unchecked(() -> {
                    giveUp(running);
                    return true;
                });
                startUnlessStopped();
            }
        }
    }

    private Broker open() throws IOException, InterruptedException {
        StandbySettings settings = config.standby();
        if (settings == null) {
            state.starting();
            ownData.change(() -> {
                ComponentSettings.upgrade(config).run();
                ownData.finishReset(randomness, clock);
                entry.find();
                admission.awaitStart();
                entry.entered();
            });
            return new Broker(config, ownData, setAside, faults, version, tls, state::paused);
        }
        StoredVersions.requireCurrent(config.data());
        state.waiting();
        Standby standby = new Standby(config.data(), settings, clock, faults);
        waiting = standby;
        if (isStopAsked) {
            standby.stop();
        }
        Standby.Ownership turn = standby.await(this::rehearse);
        state.starting();
        DataDirectory data = new DataDirectory(turn.folder(), turn.lease());
        return new Broker(config, data, setAside, faults, version, tls, state::paused);
    }

    /**
     * Starts a broker on an empty folder and ends it again. Loading the code takes most of the time of a start, and a
     * standby has that time while it waits.
     */
    private void rehearse() {
        LOG.info("warming up the standby with a start on an empty folder");
        try {
            Path empty = Files.createTempDirectory("leveret-rehearsal");
            try {
                Broker rehearsed = new Broker(
                        config, new DataDirectory(empty, null), setAside, faults, version, tls, isPaused -> {});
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
            LOG.info("the standby is warmed up");
        } catch (IOException | ExecutionException e) {
            LOG.warn("standby warm-up failed, so a takeover will take longer: {}", e.toString());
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
        commands.forceBoot();
    }

    @Override
    public SetAsideStore setAside() {
        return setAside;
    }

    @Override
    public MemberControl member() {
        return commands;
    }

    @Override
    public @Nullable Broker broker() {
        return broker;
    }

    @Override
    public Optional<List<QueueName>> tryToLeave(Duration within) throws IOException, InterruptedException {
        Broker leaving = new Broker(config, ownData, setAside, faults, version, tls, isPaused -> {});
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
    public <T> T whileStopped(MemberCommands.Command<T> command) {
        if (config.standby() != null) {
            throw new IllegalStateException("a node with a standby belongs to no cluster");
        }
        // A start holds the lock for as long as it waits for other nodes.
        if (!state.isStarting()) {
            synchronized (lock) {
                if (broker == null) {
                    return MemberCommands.unchecked(command);
                }
            }
        }
        throw new IllegalStateException("the broker must be stopped first");
    }
}
