package io.leveret.node.crosscluster;

import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a passive vhost active without losing messages. This state machine advances after each replication round.
 *
 * <pre>
 * requested ──Yield──► draining ──all idle, HandOver──► handed over ──all idle again──► promoted
 *                         └── timeout: Resume
 * </pre>
 *
 * The last step needs no local state: the remote cluster has recorded its successor, so any node that runs the link can
 * complete it. Not thread-safe, except for requesting a switchover and reading its state.
 */
final class Switchover {
    private static final long DRAIN_TIMEOUT_SECONDS = 20;

    /** After this time, the active cluster unblocks its publishers even if the switchover was never cancelled. */
    static final long YIELD_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2 * DRAIN_TIMEOUT_SECONDS);

    private static final Logger LOG = LoggerFactory.getLogger(Switchover.class);

    /** Maximum lag at which a switchover starts, because publishers are blocked until the copy has caught up. */
    private static final long MAX_LAG_MILLIS = 5_000;

    private final LocalVhost local;
    private volatile @Nullable List<String> requestedUris;
    private volatile long deadlineNanos;
    private volatile @Nullable String waitingFor;
    private volatile @Nullable String error;
    private long yieldRevision;
    private int idleRounds;

    Switchover(LocalVhost local) {
        this.local = local;
    }

    /** Requests a switchover. {@code returnUris} are this cluster's URIs, for replication in the reverse direction. */
    synchronized void request(List<String> returnUris) {
        if (waitingFor == null) {
            deadlineNanos = local.services().clock().nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_TIMEOUT_SECONDS);
            error = null;
            waitingFor = "the copy to catch up";
            requestedUris = returnUris;
        }
    }

    /** Describes the step that the switchover is waiting for, or null if none is in progress. */
    @Nullable
    String waitingFor() {
        return waitingFor;
    }

    @Nullable
    String error() {
        return error;
    }

    void onRoundCompleted(LinkSession session) throws LinkException {
        List<String> returnUris = requestedUris;
        if (session.remoteSite().hasHandedOverTo(local.replication())) {
            reset();
            if (checkIdle(session, QueueMode.PASSIVE, session.errorIgnoringAlarm())) {
                new VhostRoleChanger(local).promote(true);
            }
        } else if (returnUris == null) {
            clearUnlessRequested();
        } else if (yieldRevision == 0) {
            tryStart(session, returnUris);
        } else {
            drain(session);
        }
    }

    private synchronized void clearUnlessRequested() {
        waitingFor = requestedUris == null ? null : waitingFor;
    }

    private void tryStart(LinkSession session, List<String> returnUris) {
        String linkError = session.error();
        if (isPastDeadline()) {
            fail(
                    linkError == null
                            ? "the copy is not complete, or lags by more than " + MAX_LAG_MILLIS / 1000 + " seconds"
                            : linkError);
        } else if (linkError == null
                && local.services().clock().currentTimeMillis()
                                - session.replicator().syncedUntilMillis()
                        < MAX_LAG_MILLIS) {
            try {
                session.sendStateChange(new LinkRequest.Yield(returnUris));
                yieldRevision = session.remoteSite().revision();
                deadlineNanos = local.services().clock().nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_TIMEOUT_SECONDS);
            } catch (LinkException e) {
                fail(String.valueOf(e.getMessage()));
            }
        }
    }

    private void drain(LinkSession session) throws LinkException {
        // Require two idle replication rounds in a row: one round can miss a publish in flight between two nodes.
        idleRounds = checkIdle(session, QueueMode.PAUSED, session.error()) ? idleRounds + 1 : 0;
        if (session.remoteSite().revision() != yieldRevision) {
            fail("the active cluster cancelled it");
        } else if (idleRounds > 1) {
            session.sendStateChange(
                    new LinkRequest.HandOver(yieldRevision, local.replication().epochBase()));
        } else if (isPastDeadline()) {
            session.sendStateChange(new LinkRequest.Resume(yieldRevision));
            fail("it timed out after waiting " + DRAIN_TIMEOUT_SECONDS + " seconds for " + waitingFor);
        }
    }

    private boolean checkIdle(LinkSession session, QueueMode mode, @Nullable String linkError) {
        List<String> busy = session.replicator().nonQuiescentQueues(mode);
        waitingFor = linkError != null
                ? "the link (" + linkError + ")"
                : !busy.isEmpty()
                        ? "the last messages of queue '" + busy.get(0) + "'"
                        : session.replicator().hasSyncedDefinitions()
                                ? "the handover"
                                : "the last changes of definitions";
        return linkError == null && busy.isEmpty() && session.replicator().hasSyncedDefinitions();
    }

    /**
     * Called when the replication link fails. The switchover fails only after its deadline, because the link may
     * reconnect in time. If the active cluster has already handed over, it completes after the reconnect.
     */
    void onLinkFailure(String reason) {
        if (requestedUris != null && isPastDeadline()) {
            fail(reason);
        } else if (waitingFor != null) {
            waitingFor = "the link (" + reason + ")";
        }
    }

    private boolean isPastDeadline() {
        return local.services().clock().nanoTime() - deadlineNanos > 0;
    }

    private synchronized void fail(String reason) {
        LOG.warn("vhost '{}': the switchover has failed: {}", local.name(), reason);
        error = reason;
        reset();
        waitingFor = null;
    }

    private void reset() {
        requestedUris = null;
        yieldRevision = 0;
        idleRounds = 0;
    }
}
