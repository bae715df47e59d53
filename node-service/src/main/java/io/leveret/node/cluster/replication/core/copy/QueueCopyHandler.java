package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.cluster.replication.core.BackfillSelector;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.LeaderLog;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaDiff;
import io.leveret.node.cluster.replication.core.TailEvent;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the calls of replication links at one leader, which has a {@link QueueCopySource} for each passive copy, or a {@link
 * QueueCopySink} if it is the copy. Pure; owned by the queue's executor. Bounds: {@link #FEEDS_MAX} feeds, and one call of each
 * session.
 */
public final class QueueCopyHandler {
    private static final int FEEDS_MAX = 4;
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final int PAGE_MESSAGES = 1024;

    /** Reads messages, in this call or later. The result lacks those that cannot be read. */
    @FunctionalInterface
    public interface MessageReader {
        void read(List<LiveMessage> wanted, Consumer<List<MessageCopy>> then);
    }

    private record PendingPut(MessageId point, Consumer<QueueCopyResponse> then) {}

    private final LeaderCore core;
    private final LeaderLog log;
    private final QueueLeader queue;
    private final MessageReader reader;
    private final Supplier<QueueMode> mode;

    /** By session, the least recently used first. */
    private final Map<Long, QueueCopySource> feeds = new LinkedHashMap<>(2, 1, true);

    private final ArrayDeque<PendingPut> unstored = new ArrayDeque<>(0);
    private @Nullable QueueCopySink intake;
    private boolean isEnded;

    public QueueCopyHandler(LeaderCore core, QueueLeader queue, MessageReader reader, Supplier<QueueMode> mode) {
        this.core = core;
        this.log = core.log();
        this.queue = queue;
        this.reader = reader;
        this.mode = mode;
        log.watch(this::applied);
    }

    private void applied(TailEvent event) {
        for (QueueCopySource each : feeds.values()) {
            each.applied(event);
        }
        if (intake != null) {
            intake.applied(event);
        }
    }

    /**
     * @param budget the bytes that all queues of the node may still send for this request
     * @param then gets the answer once, in this call or later
     */
    public void call(QueueCopyRequest call, AtomicLong budget, long nowNanos, Consumer<QueueCopyResponse> then) {
        if (!isSettledIn()) {
            then.accept(new QueueCopyResponse.Refused("its leader is changing, or has no majority"));
        } else if (call instanceof QueueCopyRequest.Survey survey) {
            then.accept(survey(survey, nowNanos));
        } else if (call instanceof QueueCopyRequest.Compare compare) {
            then.accept(compare(compare, nowNanos));
        } else if (call instanceof QueueCopyRequest.Pull pull) {
            pull(feed(pull.session(), nowNanos), budget, then);
        } else if (call instanceof QueueCopyRequest.Put put) {
            put(put, nowNanos, then);
        } else {
            read((QueueCopyRequest.Read) call, then);
        }
    }

    /** Whether everything that this leader has inherited is committed, and no handover has begun. */
    private boolean isSettledIn() {
        MessageId committed = log.committed();
        return log.placement().isOpened()
                && !core.isRefusing()
                && (committed.epoch() == log.epoch()
                        || committed.equals(log.state().end()));
    }

    private QueueCopyResponse compare(QueueCopyRequest.Compare compare, long nowNanos) {
        if (compare.held().from().equals(MessageId.ZERO)) {
            feeds.put(compare.session(), new QueueCopySource(log));
            if (feeds.size() > FEEDS_MAX) {
                feeds.remove(feeds.keySet().iterator().next());
            }
        }
        QueueCopySource feed = feed(compare.session(), nowNanos);
        return feed == null ? new QueueCopyResponse.SessionEnded() : feed.compare(compare.held());
    }

    private @Nullable QueueCopySource feed(long session, long nowNanos) {
        QueueCopySource feed = feeds.get(session);
        if (feed == null || feed.isOver()) {
            feeds.remove(session);
            return null;
        }
        feed.usedAtNanos = nowNanos;
        return feed;
    }

    private void pull(@Nullable QueueCopySource feed, AtomicLong budget, Consumer<QueueCopyResponse> then) {
        if (feed == null) {
            then.accept(new QueueCopyResponse.SessionEnded());
            return;
        }
        Consumer<List<MessageCopy>> answer = copies -> {
            // A switchover must not leave the messages of an abandoned replica behind.
            boolean isStill = core.isQuiet()
                    && !queue.hasDeadLettersAtRisk()
                    && (mode.get() != QueueMode.PAUSED || log.unmerged().isEmpty());
            then.accept(
                    isEnded || feed.isOver()
                            ? new QueueCopyResponse.SessionEnded()
                            : feed.batch(copies, isStill ? mode.get() : QueueMode.SERVING));
        };
        List<LiveMessage> wanted = feed.choose(budget);
        if (wanted.isEmpty()) {
            answer.accept(List.of());
        } else {
            reader.read(wanted, answer);
        }
    }

    private QueueCopyResponse survey(QueueCopyRequest.Survey survey, long nowNanos) {
        if (survey.from().equals(MessageId.ZERO) && mode.get() == QueueMode.PASSIVE) {
            intake = new QueueCopySink(survey.session(), log, queue);
            intake.usedAtNanos = nowNanos;
        }
        IdRangeSet live = log.state().liveIds(survey.from(), MessageId.LAST);
        IdRangeSet shown = live.part(0, ReplicaDiff.RUNS_MAX);
        return new QueueCopyResponse.LiveIds(
                survey.from(),
                shown.isEmpty() ? survey.from() : shown.last(),
                shown,
                shown.runCount() == live.runCount(),
                mode.get());
    }

    private void put(QueueCopyRequest.Put put, long nowNanos, Consumer<QueueCopyResponse> then) {
        QueueCopySink open = intake;
        if (mode.get() != QueueMode.PASSIVE) {
            then.accept(new QueueCopyResponse.Refused("it is not passive"));
        } else if (open == null || open.session != put.session() || open.isOver()) {
            then.accept(new QueueCopyResponse.SessionEnded());
        } else if (!open.fits(put)) {
            then.accept(new QueueCopyResponse.Refused("its epoch is still behind that of the active queue"));
        } else {
            open.usedAtNanos = nowNanos;
            open.put(put);
            if (open.isOver()) {
                then.accept(new QueueCopyResponse.SessionEnded());
            } else {
                unstored.add(new PendingPut(log.state().end(), then));
                endOfBatch();
            }
        }
    }

    private void read(QueueCopyRequest.Read read, Consumer<QueueCopyResponse> then) {
        LiveMessages live = log.state().queue().live();
        List<LiveMessage> wanted = BackfillSelector.next(live, read.ids(), PAGE_MESSAGES, MessageFragment.BYTES_MAX);
        MessageId to = wanted.isEmpty()
                ? MessageId.LAST
                : wanted.get(wanted.size() - 1).id();
        reader.read(
                wanted,
                copies -> then.accept(
                        copies.size() == wanted.size()
                                ? new QueueCopyResponse.Page(copies, to)
                                : new QueueCopyResponse.Refused("a message cannot be read from disk")));
    }

    /** Answers the puts that are on all needed disks. */
    public void endOfBatch() {
        while (!unstored.isEmpty() && unstored.element().point.compareTo(log.durable()) <= 0) {
            unstored.remove().then.accept(new QueueCopyResponse.Stored());
        }
    }

    /** Forgets the sessions of links that have gone. */
    public void tick(long nowNanos) {
        feeds.values().removeIf(each -> each.isOver() || nowNanos - each.usedAtNanos > IDLE_NANOS_MAX);
        if (intake != null && nowNanos - intake.usedAtNanos > IDLE_NANOS_MAX) {
            intake = null;
        }
    }

    /** The leadership is over. */
    public void end() {
        isEnded = true;
        unstored.forEach(each -> each.then.accept(new QueueCopyResponse.SessionEnded()));
        unstored.clear();
    }
}
