package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.replication.core.copy.CopyProgress;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a replication link has found in its last round. Pure.
 *
 * @param untilMillis see {@link CopyProgress#untilMillis}
 * @param atMillis when the round ended; 0 before the first
 */
record LinkStatus(
        long untilMillis,
        long atMillis,
        List<CopyProgress> queues,
        long moved,
        @Nullable String fault) {
    static final LinkStatus NONE = new LinkStatus(0, 0, List.of(), 0, null);

    /** Older counts say nothing about the active cluster any more. */
    private static final long COUNTS_MILLIS_MAX = 5_000;

    private static final String NOT_COMPLETE = "not complete: ";
    private static final String BACKLOG = "the backlog is being copied";

    LinkStatus failed(String reason) {
        return new LinkStatus(untilMillis, 0, queues, moved, reason);
    }

    /** @param node null if no node reports the link */
    StandbyView view(
            VhostName vhost,
            VhostReplicationState stored,
            @Nullable String node,
            @Nullable Switchover switchover,
            long nowMillis) {
        String role = stored.role().name().toLowerCase(Locale.ROOT);
        List<String> source = RemoteClusterConnection.shown(stored.source());
        if (stored.role() != VhostReplicationState.Role.PASSIVE) {
            return new StandbyView(
                    vhost.value(),
                    role,
                    source,
                    null,
                    null,
                    null,
                    null,
                    null,
                    stored.history().isPromoted() ? true : null);
        }
        long storedUntil = stored.copied().untilMillis();
        Long lag = lag(storedUntil == 0 ? 0 : Math.max(storedUntil, untilMillis), nowMillis);
        boolean isFresh = nowMillis - atMillis < COUNTS_MILLIS_MAX;
        List<StandbyView.Copy> copies =
                queues.stream().map(each -> copy(each, isFresh, nowMillis)).toList();
        boolean isCounted = isFresh && copies.stream().allMatch(each -> each.waiting() != null);
        String reason = fault == null && !isFresh && atMillis != 0
                ? "the last round ended " + (nowMillis - atMillis) / 1000 + " seconds ago"
                : fault;
        StandbyView.Link link = new StandbyView.Link(
                node,
                fault != null
                        ? StandbyView.Link.TERMINATED
                        : lag == null || atMillis == 0 ? StandbyView.Link.STARTING : StandbyView.Link.RUNNING,
                lag,
                isCounted
                        ? copies.stream()
                                .mapToLong(each -> Objects.requireNonNull(each.waiting()))
                                .sum()
                        : null,
                moved,
                lag == null ? NOT_COMPLETE + Objects.requireNonNullElse(fault, BACKLOG) : reason,
                switchover == null ? null : switchover.waitingFor(),
                switchover == null ? null : switchover.error());
        return new StandbyView(vhost.value(), role, source, link, copies);
    }

    private static StandbyView.Copy copy(CopyProgress queue, boolean isFresh, long nowMillis) {
        QueueCopyResponse.QueueStatus counts = isFresh ? queue.counts() : null;
        return new StandbyView.Copy(
                queue.queue(),
                lag(queue.untilMillis(), nowMillis),
                counts == null ? null : counts.messages(),
                counts == null ? null : counts.waiting(),
                queue.fault() == null && queue.untilMillis() == 0 ? NOT_COMPLETE + BACKLOG : queue.fault());
    }

    private static @Nullable Long lag(long until, long nowMillis) {
        return until == 0 ? null : Math.max(0, nowMillis - until);
    }
}
