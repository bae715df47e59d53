package io.leveret.node.crosscluster;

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

/** Runs the rounds of one passive vhost on a thread of its own, and reconnects after a failure. Any thread may call it. */
final class ReplicationLink {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationLink.class);

    /** The lag is about two rounds, and a round visits every queue. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long PAUSE_NANOS_PER_QUEUE = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long HURRIED_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    /** Release 0.3.0 logs a warning for each attempt. */
    private static final long CONVERSION_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A full round brings about 2 MiB from each active node. They are in memory as bytes, and decoded. */
    private static final long ROUND_BYTES = 12 << 20;

    private static final long MEMORY_WAIT_SHOWN_MILLIS = 5_000;

    private final LocalVhost local;
    private final MessagePool.Share memory;
    private final Switchover switchover;
    private final BlockingThread thread = new BlockingThread("replication-link", this::broken);
    private volatile LinkStatus status = LinkStatus.NONE;
    private volatile boolean isStopped;
    private @Nullable RemoteClusterConnection other;
    private @Nullable LinkSession run;
    /** Of the memory for the next round. */
    private @Nullable CompletableFuture<Void> grant;

    private long movedBefore;
    private int failures;
    private long yieldedRevision;
    private long yieldedAtNanos;

    ReplicationLink(LocalVhost local) {
        this.local = local;
        this.memory = local.node().memory().share(MessagePool.Use.JOBS);
        this.switchover = new Switchover(local);
    }

    void start() {
        thread.execute(this::step);
    }

    /** Does not wait for the round that is under way. */
    void stop() {
        isStopped = true;
        thread.execute(this::disconnect);

        thread.close();
    }

    void switchOver(List<String> back) {
        switchover.ask(back);
    }

    StandbyView view() {
        return status.view(
                local.name(),
                local.replication(),
                local.node().store().localNode().value(),
                switchover,
                local.node().clock().currentTimeMillis());
    }

    private void step() {
        if (isStopped) {
            return;
        }
        VhostReplicationState current = local.replication();
        try {
            again(
                    switch (current.role()) {
                        case PASSIVE -> round(current);
                        case YIELDING -> watchYield(current);
                        case ACTIVE -> convert();
                    });
        } catch (IOException e) {
            failed(String.valueOf(e.getMessage()));
        }
    }

    private void again(long nanos) {
        local.node().timers().schedule(this::start, nanos);
    }

    private long round(VhostReplicationState current) throws IOException {
        if (run != null && !run.continues(current)) {
            disconnect();
        }
        LinkSession open = run == null ? connect(current) : run;
        // A link that keeps up needs little, and a switchover blocks publishers: neither waits for those that copy a
        // backlog.
        if (open.copy().isBehind() && switchover.waitingFor() == null && !hasMemory()) {
            return awaitMemory();
        }
        open.round();
        releaseMemory();
        VhostReplicator copy = open.copy();
        List<CopyProgress> queues = copy.progress();
        if (failures > 0) {
            LOG.info("vhost '{}': the replication link is up", local.name());
        }
        failures = 0;
        status = new LinkStatus(
                copy.untilMillis(),
                local.node().clock().currentTimeMillis(),
                queues,
                movedBefore + copy.copied(),
                open.fault());
        if (other != null && open.site().hasHandedOverTo(current)) {
            QueueInspector.copyConsumed(local, other);
        }
        switchover.afterRound(open);
        boolean isHurried =
                (copy.isBehind() && !open.isAlarmed()) || (switchover.waitingFor() != null && open.fault() == null);
        return isHurried ? HURRIED_NANOS : PAUSE_NANOS + PAUSE_NANOS_PER_QUEUE * queues.size();
    }

    private boolean hasMemory() {
        if (grant == null) {
            CompletableFuture<Void> claim = new CompletableFuture<>();
            grant = memory.claim(ROUND_BYTES, () -> claim.complete(null))
                    ? CompletableFuture.completedFuture(null)
                    : claim;
        }
        return grant.isDone();
    }

    private void releaseMemory() {
        grant = null;
        memory.withdraw();
        memory.releaseAll();
    }

    private long awaitMemory() {
        if (local.node().clock().currentTimeMillis() - status.atMillis() > MEMORY_WAIT_SHOWN_MILLIS) {
            status = status.failed(
                    "moves, restores and other links hold the memory for the backlog. Wait for them, or raise -Xmx");
        }
        return HURRIED_NANOS;
    }

    private LinkSession connect(VhostReplicationState current) throws LinkException {
        // Not always the first, which may accept connections and fail afterwards.
        other = RemoteClusterConnection.connect(
                current.source(), local.name(), failures, local.node().clock());
        run = new LinkSession(local, current, other, status);
        return run;
    }

    /** A passive cluster that fails during a switchover must not leave the publishers blocked. */
    private long watchYield(VhostReplicationState yielding) throws LinkException {
        long now = local.node().clock().nanoTime();
        if (yielding.revision() != yieldedRevision) {
            yieldedRevision = yielding.revision();
            yieldedAtNanos = now;
        } else if (now - yieldedAtNanos > Switchover.YIELD_NANOS_MAX) {
            local.change((current, image) ->
                    current.equals(yielding) ? current.with(VhostReplicationState.Role.ACTIVE) : current);
            LOG.warn(
                    "vhost '{}': the other cluster has not finished the switchover, so this one stays active",
                    local.name());
        }
        return PAUSE_NANOS;
    }

    private long convert() {
        Optional<LegacyReplicationLink> former =
                LegacyReplicationLink.in(local.node().store().image(), local.name());
        try {
            if (former.isPresent()) {
                new VhostRoleChanger(local).convert(former.get());
            }
            return PAUSE_NANOS;
        } catch (LinkException e) {
            LOG.debug("vhost '{}' keeps its shovel: {}", local.name(), e.getMessage());
            return CONVERSION_NANOS;
        }
    }

    private void failed(String reason) {
        if (!reason.equals(status.fault()) && !isStopped) {
            LOG.warn("vhost '{}': the replication link is down: {}", local.name(), reason);
        }
        status = status.failed(reason);
        switchover.afterFailure(reason);
        disconnect();
        again(Math.min(RETRY_NANOS_MAX, PAUSE_NANOS * ++failures));
    }

    private void broken(Throwable cause) {
        LOG.error("vhost '{}': the replication link failed unexpectedly", local.name(), cause);
        failed(FaultIsolation.reason(cause));
    }

    private void disconnect() {
        releaseMemory();
        LinkSession ended = run;
        RemoteClusterConnection connection = other;
        run = null;
        other = null;
        movedBefore = status.moved();
        if (connection != null) {
            connection.close();
        }
        try {
            if (ended != null && ended.continues(local.replication())) {
                ended.storeProgress();
            }
        } catch (LinkException e) {
            LOG.debug("vhost '{}': the progress of the link was not stored: {}", local.name(), e.getMessage());
        }
    }
}
