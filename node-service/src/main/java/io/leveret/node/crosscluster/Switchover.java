package io.leveret.node.crosscluster;

import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the active role over without losing a message. Each step follows a round of the link.
 *
 * <pre>
 * asked ──Yield──► draining ──all still, HandOver──► handed over ──all still again──► promoted
 *                     └── too slow: Resume
 * </pre>
 *
 * The last step needs no state: the other cluster has recorded its successor, so any node that runs the link finishes it. One
 * thread, but any may ask for a switchover and its state.
 */
final class Switchover {
    private static final long DRAIN_SECONDS_MAX = 20;

    /** After this time the active cluster takes its clients' messages again, even if it has heard nothing. */
    static final long YIELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(2 * DRAIN_SECONDS_MAX);

    private static final Logger LOG = LoggerFactory.getLogger(Switchover.class);

    /** Publishers would be blocked for longer than this. */
    private static final long LAG_MILLIS_MAX = 5_000;

    private final LocalVhost local;
    private volatile @Nullable List<String> asked;
    private volatile long deadline;
    private volatile @Nullable String waitingFor;
    private volatile @Nullable String error;
    private long revision;
    private int stillRounds;

    Switchover(LocalVhost local) {
        this.local = local;
    }

    /** @param back see {@link LinkRequest.Yield} */
    synchronized void ask(List<String> back) {
        if (waitingFor == null) {
            deadline = local.node().clock().nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS_MAX);
            error = null;
            waitingFor = "the copy to catch up";
            asked = back;
        }
    }

    /** Null when none is under way. */
    @Nullable
    String waitingFor() {
        return waitingFor;
    }

    @Nullable
    String error() {
        return error;
    }

    void afterRound(LinkSession run) throws LinkException {
        List<String> back = asked;
        if (run.site().hasHandedOverTo(local.replication())) {
            forget();
            if (isStill(run, QueueMode.PASSIVE, run.faultBesidesAlarm())) {
                new VhostRoleChanger(local).promote(true);
            }
        } else if (back == null) {
            endUnlessAsked();
        } else if (revision == 0) {
            begin(run, back);
        } else {
            drain(run);
        }
    }

    private synchronized void endUnlessAsked() {
        waitingFor = asked == null ? null : waitingFor;
    }

    private void begin(LinkSession run, List<String> back) {
        String fault = run.fault();
        if (isLate()) {
            fail(
                    fault == null
                            ? "the copy is not complete, or lags by more than " + LAG_MILLIS_MAX / 1000 + " seconds"
                            : fault);
        } else if (fault == null
                && local.node().clock().currentTimeMillis() - run.copy().untilMillis() < LAG_MILLIS_MAX) {
            try {
                run.tell(new LinkRequest.Yield(back));
                revision = run.site().revision();
                deadline = local.node().clock().nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS_MAX);
            } catch (LinkException e) {
                fail(String.valueOf(e.getMessage()));
            }
        }
    }

    private void drain(LinkSession run) throws LinkException {
        // A publish may be between two nodes during one round.
        stillRounds = isStill(run, QueueMode.PAUSED, run.fault()) ? stillRounds + 1 : 0;
        if (run.site().revision() != revision) {
            fail("the active cluster cancelled it");
        } else if (stillRounds > 1) {
            run.tell(new LinkRequest.HandOver(revision, local.replication().epochBase()));
        } else if (isLate()) {
            run.tell(new LinkRequest.Resume(revision));
            fail("it timed out after waiting " + DRAIN_SECONDS_MAX + " seconds for " + waitingFor);
        }
    }

    private boolean isStill(LinkSession run, QueueMode mode, @Nullable String fault) {
        List<String> moving = run.copy().notStill(mode);
        waitingFor = fault != null
                ? "the link (" + fault + ")"
                : !moving.isEmpty()
                        ? "the last messages of queue '" + moving.get(0) + "'"
                        : run.copy().isDefined() ? "the handover" : "the last changes of definitions";
        return fault == null && moving.isEmpty() && run.copy().isDefined();
    }

    /** The link is down. It may come back in time, and it finishes the switchover if the other cluster has handed over. */
    void afterFailure(String reason) {
        if (asked != null && isLate()) {
            fail(reason);
        } else if (waitingFor != null) {
            waitingFor = "the link (" + reason + ")";
        }
    }

    private boolean isLate() {
        return local.node().clock().nanoTime() - deadline > 0;
    }

    private synchronized void fail(String reason) {
        LOG.warn("vhost '{}': the switchover has failed: {}", local.name(), reason);
        error = reason;
        forget();
        waitingFor = null;
    }

    private void forget() {
        asked = null;
        revision = 0;
        stillRounds = 0;
    }
}
