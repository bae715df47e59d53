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
 * The status of cross-cluster replication after its last round, which ended at {@code roundEndMillis} (0 if none).
 * {@code untilMillis} is the {@link CopyProgress#syncedUntilMillis} of the whole vhost. Deterministic.
 */
record LinkStatus(
        long untilMillis,
        long roundEndMillis,
        List<CopyProgress> queues,
        long copiedMessages,
        @Nullable String error) {
    static final LinkStatus NONE = new LinkStatus(0, 0, List.of(), 0, null);

    /** Message counts older than this are stale, and are not reported. */
    private static final long MAX_COUNT_AGE_MILLIS = 5_000;

    private static final String INCOMPLETE_PREFIX = "not complete: ";
    private static final String BACKLOG_REASON = "the backlog is being copied";

    LinkStatus withError(String reason) {
        return new LinkStatus(untilMillis, 0, queues, copiedMessages, reason);
    }

    /** Converts this status for the API. {@code node} runs the replication link, and is null if none responded. */
    StandbyView toView(
            VhostName vhost,
            VhostReplicationState stored,
            @Nullable String node,
            @Nullable Switchover switchover,
            long nowMillis) {
        String role = stored.role().name().toLowerCase(Locale.ROOT);
        List<String> source = RemoteClusterConnection.redact(stored.source());
        if (stored.role() != VhostReplicationState.Role.PASSIVE) {
            return new StandbyView(
                    vhost.value(),
                    role,
                    source,
                    /* link= */ null,
                    /* queues= */ null,
                    /* followers= */ null,
                    /* warning= */ null,
                    /* setAside= */ null,
                    stored.history().isPromoted() ? true : null);
        }
        long storedUntil = stored.progress().untilMillis();
        Long lag = lag(storedUntil == 0 ? 0 : Math.max(storedUntil, untilMillis), nowMillis);
        boolean isFresh = nowMillis - roundEndMillis < MAX_COUNT_AGE_MILLIS;
        List<StandbyView.Copy> copies = queues.stream()
                .map(queue -> toCopyView(queue, isFresh, nowMillis))
                .toList();
        boolean hasCounts = isFresh && copies.stream().allMatch(copy -> copy.waiting() != null);
        String reason = error == null && !isFresh && roundEndMillis != 0
                ? "the last round ended " + (nowMillis - roundEndMillis) / 1000 + " seconds ago"
                : error;
        StandbyView.Link link = new StandbyView.Link(
                node,
                error != null
                        ? StandbyView.Link.TERMINATED
                        : lag == null || roundEndMillis == 0 ? StandbyView.Link.STARTING : StandbyView.Link.RUNNING,
                lag,
                hasCounts
                        ? copies.stream()
                                .mapToLong(copy -> Objects.requireNonNull(copy.waiting()))
                                .sum()
                        : null,
                copiedMessages,
                lag == null ? INCOMPLETE_PREFIX + Objects.requireNonNullElse(error, BACKLOG_REASON) : reason,
                switchover == null ? null : switchover.waitingFor(),
                switchover == null ? null : switchover.error());
        return new StandbyView(vhost.value(), role, source, link, copies);
    }

    private static StandbyView.Copy toCopyView(CopyProgress queue, boolean isFresh, long nowMillis) {
        QueueCopyResponse.QueueStatus status = isFresh ? queue.status() : null;
        return new StandbyView.Copy(
                queue.queue(),
                lag(queue.syncedUntilMillis(), nowMillis),
                status == null ? null : status.messages(),
                status == null ? null : status.unsent(),
                queue.error() == null && queue.syncedUntilMillis() == 0
                        ? INCOMPLETE_PREFIX + BACKLOG_REASON
                        : queue.error());
    }

    private static @Nullable Long lag(long copiedUntilMillis, long nowMillis) {
        return copiedUntilMillis == 0 ? null : Math.max(0, nowMillis - copiedUntilMillis);
    }
}
