package io.leveret.node.server;

import io.leveret.model.QueueName;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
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
import io.leveret.node.server.lifecycle.PeerAddressManager;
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
 * Manages the broker of a node process, which can be stopped and restarted without exiting (stop_app, start_app).
 *
 * <pre>
 * stopped --startBroker()--> starting --> running <--> paused (no majority)
 *    ^                                       |
 *    '------- stopping <---stopBroker()------'
 * </pre>
 *
 * <p>Before it starts, a standby process on shared storage is in the state "waiting" for as long as another process
 * owns the data directory. A stopped node is in the state "leaving" while it is being reset.
 */
public final class NodeProcess implements NodeControl, MemberCommands.Host {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    private final NodeConfig config;
    private final FaultHandler faultHandler;
    private final String version;
    private final @Nullable TlsMaterial tls;
    private final Object lock = new Object();
    private final ProcessState state;
    private final NodeClock clock = new SystemClock();
    private final Randomness randomness = new SecureRandomness();
    private final DataDirectory dataDir;
    private final ClusterJoin clusterJoin;
    private final SetAsideStore setAside;
    private final DataDirectoryReset directoryReset;
    private final DataDirectoryCheck directoryCheck;
    private final MemberCommands commands;
    private final BlockingThread restartThread;
    private final CompletableFuture<Boolean> initialStart = new CompletableFuture<>();
    private volatile @Nullable Broker broker;
    private volatile @Nullable Standby waitingStandby;
    /** Set to abort a start in progress, which could otherwise wait indefinitely for other nodes. */
    private volatile boolean isStopRequested;

    /** Creates a stopped node. {@code tls} is null if TLS is off. The listener is notified of readiness changes. */
    public NodeProcess(
            NodeConfig config,
            FaultHandler faultHandler,
            String version,
            @Nullable TlsMaterial tls,
            Consumer<Boolean> readinessListener) {
        this.config = config;
        this.faultHandler = faultHandler;
        this.version = version;
        this.tls = tls;
        this.state = new ProcessState(readinessListener);
        this.restartThread = new BlockingThread(
                "restart", error -> faultHandler.onFatalError(String.valueOf(error.getMessage()), error));
        this.dataDir = new DataDirectory(config.dataDirectory(), null);
        this.clusterJoin = new ClusterJoin(config, clock, randomness, () -> isStopRequested);
        this.setAside = new SetAsideStore(config.dataDirectory(), clock);
        this.directoryReset = new DataDirectoryReset(config, clusterJoin, setAside, faultHandler, version);
        this.directoryCheck = new DataDirectoryCheck(config, clusterJoin, directoryReset, clock);
        this.commands =
                new MemberCommands(config, version, this, state, clusterJoin, directoryReset, directoryCheck, tls);
    }

    /** Returns the components of the running broker, or null while it is stopped, starting or stopping. */
    @Nullable
    BrokerComponents components() {
        Broker current = broker;
        return current == null || state.isStarting() ? null : current.components();
    }

    /** Counts the orphaned messages that were set aside, even while stopped. Empty if they cannot be read. */
    public Optional<Long> setAsideMessageCount() {
        return Optional.ofNullable(setAside.listWithTimeout())
                .map(queues ->
                        queues.stream().mapToLong(SetAsideQueue::messages).sum());
    }

    /** Returns the broker's metrics, or empty while it is stopped or starting. */
    public Optional<BrokerMetrics> metrics() {
        Broker current = broker;
        return current == null || state.isStarting() ? Optional.empty() : current.metrics();
    }

    @Override
    public String state() {
        return state.name();
    }

    /**
     * Starts the broker at process startup, and returns once it is running. If an operator stops it first, for a reset
     * or force_boot, this waits for the next {@link #startBroker}. Throws if the broker cannot start.
     */
    public void boot() {
        synchronized (lock) {
            startUnlessStopped();
        }
        initialStart.join();
    }

    private void startUnlessStopped() {
        try {
            startBroker();
        } catch (NodeRemovedException e) {
            LOG.error("{}", e.getMessage());
        } catch (IllegalStateException e) {
            if (!isStopRequested) {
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
            Broker newBroker = null;
            try {
                do {
                    newBroker = createBroker();
                    broker = newBroker;
                    if (isStopRequested) {
                        throw new IllegalStateException("the broker was stopped during startup");
                    }
                } while (!tryStart(newBroker));
                isRunning = true;
            } catch (IOException | ExecutionException e) {
                throw new IllegalStateException(e.getMessage(), e);
            } catch (InterruptedException e) {
                Interruption.restore();
                throw new IllegalStateException("interrupted during startup", e);
            } finally {
                if (!isRunning) {
                    state.markStopped();
                    broker = null;
                    if (newBroker != null) {
                        newBroker.abandon();
                    }
                }
            }
            state.markRunning();
            initialStart.complete(true);
        }
    }

    /** Starts the broker. If startup requires a restart, closes the broker, prepares its data and returns false. */
    private boolean tryStart(Broker newBroker) throws IOException, InterruptedException, ExecutionException {
        try {
            newBroker.start();
        } catch (ExecutionException e) {
            if (!newBroker.restartReason().isDone()) {
                throw e;
            }
        }
        if (newBroker.restartReason().isDone()) {
            closeForRestart(newBroker);
            return false;
        }
        newBroker.restartReason().thenRun(() -> restartThread.execute(() -> restart(newBroker)));
        return true;
    }

    private void closeForRestart(Broker failed) throws IOException {
        RestartReason reason = failed.restartReason().join();
        LOG.warn("restarting the broker: {}", reason.description());
        broker = null;
        failed.abandon();
        dataDir.runWithLock(
                () -> directoryReset.prepareRestart(reason, failed.mergedMetadata(), failed.startupCounts()));
    }

    /** Restarts a running broker without a graceful shutdown, as if it had crashed. */
    private void restart(Broker current) {
        synchronized (lock) {
            if (broker == current && !isStopRequested) {
                state.markStopping();
                MemberCommands.callUnchecked(() -> {
                    closeForRestart(current);
                    return true;
                });
                startUnlessStopped();
            }
        }
    }

    private Broker createBroker() throws IOException, InterruptedException {
        StandbySettings settings = config.standby();
        if (settings == null) {
            state.markStarting();
            dataDir.runWithLock(() -> {
                ComponentSettings.dataUpgrade(config).run();
                dataDir.finishReset(randomness, clock);
                directoryReset.resetIfUnusedByFormerNode();
                clusterJoin.findCluster();
                directoryCheck.awaitStart();
                clusterJoin.clearWaitReason();
            });
            return new Broker(config, dataDir, setAside, faultHandler, version, tls, state::setPaused);
        }
        StoredVersions.requireCurrent(config.dataDirectory());
        state.markWaiting();
        Standby standby = new Standby(config.dataDirectory(), settings, clock, faultHandler);
        waitingStandby = standby;
        if (isStopRequested) {
            standby.stop();
        }
        Standby.Ownership ownership = standby.awaitOwnership(this::warmUp);
        state.markStarting();
        DataDirectory data = new DataDirectory(ownership.directory(), ownership.lease());
        return new Broker(config, data, setAside, faultHandler, version, tls, state::setPaused);
    }

    /** Speeds up a later takeover by running a throwaway broker on an empty directory, which loads its classes. */
    private void warmUp() {
        LOG.info("warming up the standby by starting on an empty directory");
        try {
            Path tempDir = Files.createTempDirectory("leveret-rehearsal");
            try {
                Broker warmUpBroker = new Broker(
                        config, new DataDirectory(tempDir, null), setAside, faultHandler, version, tls, isPaused -> {});
                broker = warmUpBroker;
                try {
                    warmUpBroker.warmUp();
                } finally {
                    broker = null;
                    warmUpBroker.abandon();
                }
            } finally {
                FileTree.delete(tempDir);
            }
            LOG.info("the standby is warmed up");
        } catch (IOException | ExecutionException e) {
            LOG.warn("standby warm-up failed, so a takeover will take longer: {}", e.toString());
        } catch (InterruptedException e) {
            Interruption.restore();
        }
    }

    @Override
    public void stopBroker() {
        isStopRequested = true;
        Standby standby = waitingStandby;
        if (standby != null) {
            standby.stop();
        }
        Broker startingBroker = broker;
        if (state.isStarting() && startingBroker != null) {
            startingBroker.abandon();
        }
        synchronized (lock) {
            isStopRequested = false;
            Broker current = broker;
            if (current == null) {
                return;
            }
            state.markStopping();
            try {
                current.stop();
            } catch (InterruptedException e) {
                Interruption.restore();
            }
            broker = null;
            state.markStopped();
        }
    }

    PeerAddressManager peerAddresses() {
        return commands.peerAddresses();
    }

    /** Restarts the broker on the new address. A single node is spared, as it would lose its transient messages. */
    void onAddressChanged() {
        Broker current = broker;
        String change = "its address has changed to " + config.clusterInterface();
        if (current == null) {
            return;
        }
        if (commands.knownMembers().others().isEmpty()) {
            LOG.warn(
                    "this node keeps serving, but {}. Run stop_app and start_app before another node joins it", change);
        } else {
            current.restartReason().complete(RestartReason.of(change));
        }
    }

    /** Stops the broker permanently, without handing over its queues. */
    void abandon() {
        isStopRequested = true;
        initialStart.complete(false);
        Broker current = broker;
        if (current != null) {
            current.abandon();
        }
    }

    @Override
    public void forceBoot() {
        commands.forceBoot();
    }

    @Override
    public Duration consumerTimeout() {
        return config.consumerTimeout();
    }

    @Override
    public SetAsideStore setAside() {
        return setAside;
    }

    @Override
    public MemberControl memberControl() {
        return commands;
    }

    @Override
    public @Nullable Broker broker() {
        return broker;
    }

    @Override
    public Optional<List<QueueName>> tryToLeave(Duration timeout) throws IOException, InterruptedException {
        Broker leavingBroker = new Broker(config, dataDir, setAside, faultHandler, version, tls, isPaused -> {});
        state.markLeaving();
        broker = leavingBroker;
        try {
            return leavingBroker.leave(isStopRequested ? Duration.ZERO : timeout);
        } finally {
            leavingBroker.abandon();
            broker = null;
            state.markStopped();
        }
    }

    @Override
    public <T> T runWhileStopped(MemberCommands.Command<T> command) {
        if (config.standby() != null) {
            throw new IllegalStateException("a node with a standby belongs to no cluster");
        }
        // Check the state before locking, because a starting broker holds the lock while it waits for other nodes.
        if (!state.isStarting()) {
            synchronized (lock) {
                if (broker == null) {
                    return MemberCommands.callUnchecked(command);
                }
            }
        }
        throw new IllegalStateException("the broker must be stopped first");
    }
}
