package io.leveret.node.crosscluster;

import io.leveret.model.server.ConditionLog;
import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.replication.core.copy.CopyProgress;
import io.leveret.node.cluster.replication.core.copy.VhostReplicator;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.MessagePool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replicates one vhost from the active cluster on a dedicated thread, reconnecting on failure. Thread-safe. */
final class ReplicationLink implements VhostTaskManager.Task {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationLink.class);

    /** Pause between replication rounds. Each round polls every queue, and the lag is about two rounds. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long PAUSE_NANOS_PER_QUEUE = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long SHORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Interval between attempts to replace a 0.3.0 replication shovel. Long, as a 0.3.0 peer logs each attempt. */
    private static final long CONVERSION_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Memory reserved per replication round, which holds about 2 MiB per active node, both encoded and decoded. */
    private static final long ROUND_BYTES = 12 << 20;

    private static final long MEMORY_WAIT_REPORT_MILLIS = 5_000;

    private final LocalVhost local;
    private final MessagePool.Share memory;
    private final Switchover switchover;
    private final ConditionLog outage = new ConditionLog(LOG);
    private final BlockingThread thread = new BlockingThread("replication-link", this::onUnexpectedError);
    private volatile LinkStatus status = LinkStatus.NONE;
    private volatile boolean isStopped;
    private @Nullable RemoteClusterConnection remote;
    private @Nullable LinkSession session;
    /** Completes when the memory for the next replication round is reserved. Null if none has been requested. */
    private @Nullable CompletableFuture<Void> reservation;

    private long previouslyCopied;
    private int failures;
    private long yieldedRevision;
    private long yieldedAtNanos;

    ReplicationLink(LocalVhost local) {
        this.local = local;
        this.memory = local.services().memory().share(MessagePool.Use.JOBS);
        this.switchover = new Switchover(local);
    }

    @Override
    public void start() {
        thread.execute(this::step);
    }

    /** Stops the link without waiting for the round in progress. */
    @Override
    public void stop() {
        isStopped = true;
        thread.execute(this::disconnect);

        thread.close();
    }

    void switchOver(List<String> returnUris) {
        switchover.request(returnUris);
    }

    StandbyView view() {
        return status.toView(
                local.name(),
                local.replication(),
                local.services().store().localNode().value(),
                switchover,
                local.services().clock().currentTimeMillis());
    }

    private void step() {
        if (isStopped) {
            return;
        }
        VhostReplicationState current = local.replication();
        try {
            scheduleStep(
                    switch (current.role()) {
                        case PASSIVE -> runRound(current);
                        case YIELDING -> checkYieldTimeout(current);
                        case ACTIVE -> convertLegacyLink();
                    });
        } catch (IOException e) {
            onFailure(String.valueOf(e.getMessage()));
        }
    }

    private void scheduleStep(long delayNanos) {
        local.services().timers().schedule(this::start, delayNanos);
    }

    private long runRound(VhostReplicationState current) throws IOException {
        if (session != null && !session.isStillValid(current)) {
            disconnect();
        }
        LinkSession currentSession = session == null ? connect(current) : session;
        // Reserve memory only to copy a backlog. Steady replication needs little, and a switchover must not wait.
        if (currentSession.replicator().isBehind() && switchover.waitingFor() == null && !tryReserveMemory()) {
            return awaitMemory();
        }
        currentSession.runRound();
        releaseMemory();
        VhostReplicator replicator = currentSession.replicator();
        List<CopyProgress> queues = replicator.progress();
        outage.resolve("vhost '{}': the replication link is up", local.name());
        failures = 0;
        status = new LinkStatus(
                replicator.syncedUntilMillis(),
                local.services().clock().currentTimeMillis(),
                queues,
                previouslyCopied + replicator.copiedCount(),
                currentSession.error());
        if (remote != null && currentSession.remoteSite().hasHandedOverTo(current)) {
            QueueInspector.syncConsumerPresence(local, remote);
        }
        switchover.onRoundCompleted(currentSession);
        boolean isUrgent = (replicator.isBehind() && !currentSession.hasAlarm())
                || (switchover.waitingFor() != null && currentSession.error() == null);
        return isUrgent ? SHORT_PAUSE_NANOS : PAUSE_NANOS + PAUSE_NANOS_PER_QUEUE * queues.size();
    }

    private boolean tryReserveMemory() {
        if (reservation == null) {
            CompletableFuture<Void> claim = new CompletableFuture<>();
            reservation = memory.claim(ROUND_BYTES, () -> claim.complete(null))
                    ? CompletableFuture.completedFuture(null)
                    : claim;
        }
        return reservation.isDone();
    }

    private void releaseMemory() {
        reservation = null;
        memory.cancelClaim();
        memory.releaseAll();
    }

    private long awaitMemory() {
        if (local.services().clock().currentTimeMillis() - status.roundEndMillis() > MEMORY_WAIT_REPORT_MILLIS) {
            status = status.withError(
                    "moves, restores and other links hold the memory for the backlog. Wait for them, or raise -Xmx");
        }
        return SHORT_PAUSE_NANOS;
    }

    private LinkSession connect(VhostReplicationState current) throws LinkException {
        // Start at a different URI after each failure, because a node may accept connections and then fail.
        remote = RemoteClusterConnection.connect(
                current.source(), local.name(), failures, local.services().clock());
        session = new LinkSession(local, current, remote, status);
        return session;
    }

    /** Times out a switchover, so that a failure of the passive cluster does not leave publishers blocked. */
    private long checkYieldTimeout(VhostReplicationState yielding) throws LinkException {
        long now = local.services().clock().nanoTime();
        if (yielding.revision() != yieldedRevision) {
            yieldedRevision = yielding.revision();
            yieldedAtNanos = now;
        } else if (now - yieldedAtNanos > Switchover.YIELD_TIMEOUT_NANOS) {
            local.updateState((current, image) ->
                    current.equals(yielding) ? current.with(VhostReplicationState.Role.ACTIVE) : current);
            LOG.warn(
                    "vhost '{}': the other cluster has not finished the switchover, so this one stays active",
                    local.name());
        }
        return PAUSE_NANOS;
    }

    private long convertLegacyLink() {
        Optional<LegacyReplicationLink> legacy =
                LegacyReplicationLink.find(local.services().store().image(), local.name());
        try {
            if (legacy.isPresent()) {
                new VhostRoleChanger(local).convertLegacyLink(legacy.get());
            }
            return PAUSE_NANOS;
        } catch (LinkException e) {
            LOG.debug("vhost '{}' keeps its shovel: {}", local.name(), e.getMessage());
            return CONVERSION_RETRY_NANOS;
        }
    }

    private void onFailure(String reason) {
        if (!isStopped) {
            outage.report("vhost '{}': the replication link is down: {}", local.name(), reason);
        }
        status = status.withError(reason);
        switchover.onLinkFailure(reason);
        disconnect();
        scheduleStep(Math.min(MAX_BACKOFF_NANOS, PAUSE_NANOS * ++failures));
    }

    private void onUnexpectedError(Throwable cause) {
        LOG.error("vhost '{}': the replication link failed unexpectedly", local.name(), cause);
        onFailure(FaultIsolation.describe(cause));
    }

    private void disconnect() {
        releaseMemory();
        LinkSession closedSession = session;
        RemoteClusterConnection connection = remote;
        session = null;
        remote = null;
        previouslyCopied = status.copiedMessages();
        if (connection != null) {
            connection.close();
        }
        try {
            if (closedSession != null && closedSession.isStillValid(local.replication())) {
                closedSession.storeProgress();
            }
        } catch (LinkException e) {
            LOG.debug("vhost '{}': the progress of the link was not stored: {}", local.name(), e.getMessage());
        }
    }
}
