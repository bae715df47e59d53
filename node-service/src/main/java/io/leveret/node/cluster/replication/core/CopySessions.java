package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RunSet;
import io.leveret.node.broker.queue.LiveMessage;
import io.leveret.node.broker.queue.LiveMessages;
import io.leveret.node.broker.queue.QueueLeader;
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
 * Answers the calls of replication links at one leader, which has a {@link CopyFeed} for each passive copy, or a {@link
 * CopyIntake} if it is the copy. Pure; owned by the queue's executor. Bounds: {@link #FEEDS_MAX} feeds, and one call of each
 * session.
 */
public final class CopySessions {
    private static final int FEEDS_MAX = 4;
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final int PAGE_MESSAGES = 1024;

    /** Reads messages, in this call or later. The result lacks those that cannot be read. */
    @FunctionalInterface
    public interface Reader {
        void read(List<LiveMessage> wanted, Consumer<List<MessageCopy>> then);
    }

    private record Unstored(MessageId point, Consumer<CopyAnswer> then) {}

    private final LeaderCore core;
    private final LeaderLog log;
    private final QueueLeader queue;
    private final Reader reader;
    private final Supplier<QueueMode> mode;

    /** By session, the least recently used first. */
    private final Map<Long, CopyFeed> feeds = new LinkedHashMap<>(2, 1, true);

    private final ArrayDeque<Unstored> unstored = new ArrayDeque<>(0);
    private @Nullable CopyIntake intake;
    private boolean isEnded;

    CopySessions(LeaderCore core, QueueLeader queue, Reader reader, Supplier<QueueMode> mode) {
        this.core = core;
        this.log = core.log();
        this.queue = queue;
        this.reader = reader;
        this.mode = mode;
        log.watch(this::applied);
    }

    private void applied(TailEvent event) {
        for (CopyFeed each : feeds.values()) {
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
    void call(CopyCall call, AtomicLong budget, long nowNanos, Consumer<CopyAnswer> then) {
        if (!isSettledIn()) {
            then.accept(new CopyAnswer.Refused("its leader is changing, or has no majority"));
        } else if (call instanceof CopyCall.Survey survey) {
            then.accept(survey(survey, nowNanos));
        } else if (call instanceof CopyCall.Compare compare) {
            then.accept(compare(compare, nowNanos));
        } else if (call instanceof CopyCall.Pull pull) {
            pull(feed(pull.session(), nowNanos), budget, then);
        } else if (call instanceof CopyCall.Put put) {
            put(put, nowNanos, then);
        } else {
            read((CopyCall.Read) call, then);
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

    private CopyAnswer compare(CopyCall.Compare compare, long nowNanos) {
        if (compare.held().from().equals(MessageId.ZERO)) {
            feeds.put(compare.session(), new CopyFeed(log));
            if (feeds.size() > FEEDS_MAX) {
                feeds.remove(feeds.keySet().iterator().next());
            }
        }
        CopyFeed feed = feed(compare.session(), nowNanos);
        return feed == null ? new CopyAnswer.Ended() : feed.compare(compare.held());
    }

    private @Nullable CopyFeed feed(long session, long nowNanos) {
        CopyFeed feed = feeds.get(session);
        if (feed == null || feed.isOver()) {
            feeds.remove(session);
            return null;
        }
        feed.usedAtNanos = nowNanos;
        return feed;
    }

    private void pull(@Nullable CopyFeed feed, AtomicLong budget, Consumer<CopyAnswer> then) {
        if (feed == null) {
            then.accept(new CopyAnswer.Ended());
            return;
        }
        Consumer<List<MessageCopy>> answer = copies -> {
            // A switchover must not leave the messages of an abandoned replica behind.
            boolean isStill = core.isQuiet()
                    && !queue.hasDeadLettersAtRisk()
                    && (mode.get() != QueueMode.PAUSED || log.unmerged().isEmpty());
            then.accept(
                    isEnded || feed.isOver()
                            ? new CopyAnswer.Ended()
                            : feed.batch(copies, isStill ? mode.get() : QueueMode.SERVING));
        };
        List<LiveMessage> wanted = feed.choose(budget);
        if (wanted.isEmpty()) {
            answer.accept(List.of());
        } else {
            reader.read(wanted, answer);
        }
    }

    private CopyAnswer survey(CopyCall.Survey survey, long nowNanos) {
        if (survey.from().equals(MessageId.ZERO) && mode.get() == QueueMode.PASSIVE) {
            intake = new CopyIntake(survey.session(), log, queue);
            intake.usedAtNanos = nowNanos;
        }
        RunSet live = log.state().liveIds(survey.from(), MessageId.LAST);
        RunSet shown = live.part(0, Comparison.RUNS_MAX);
        return new CopyAnswer.Held(
                survey.from(),
                shown.isEmpty() ? survey.from() : shown.last(),
                shown,
                shown.runCount() == live.runCount(),
                mode.get());
    }

    private void put(CopyCall.Put put, long nowNanos, Consumer<CopyAnswer> then) {
        CopyIntake open = intake;
        if (mode.get() != QueueMode.PASSIVE) {
            then.accept(new CopyAnswer.Refused("it is not passive"));
        } else if (open == null || open.session != put.session() || open.isOver()) {
            then.accept(new CopyAnswer.Ended());
        } else if (!open.fits(put)) {
            then.accept(new CopyAnswer.Refused("its epoch is still behind that of the active queue"));
        } else {
            open.usedAtNanos = nowNanos;
            open.put(put);
            if (open.isOver()) {
                then.accept(new CopyAnswer.Ended());
            } else {
                unstored.add(new Unstored(log.state().end(), then));
                endOfBatch();
            }
        }
    }

    private void read(CopyCall.Read read, Consumer<CopyAnswer> then) {
        LiveMessages live = log.state().queue().live();
        List<LiveMessage> wanted = BackfillChoice.next(live, read.ids(), PAGE_MESSAGES, CopyPart.BYTES_MAX);
        MessageId to = wanted.isEmpty()
                ? MessageId.LAST
                : wanted.get(wanted.size() - 1).id();
        reader.read(
                wanted,
                copies -> then.accept(
                        copies.size() == wanted.size()
                                ? new CopyAnswer.Page(copies, to)
                                : new CopyAnswer.Refused("a message cannot be read from disk")));
    }

    /** Answers the puts that are on all needed disks. */
    void endOfBatch() {
        while (!unstored.isEmpty() && unstored.element().point.compareTo(log.durable()) <= 0) {
            unstored.remove().then.accept(new CopyAnswer.Stored());
        }
    }

    /** Forgets the sessions of links that have gone. */
    void tick(long nowNanos) {
        feeds.values().removeIf(each -> each.isOver() || nowNanos - each.usedAtNanos > IDLE_NANOS_MAX);
        if (intake != null && nowNanos - intake.usedAtNanos > IDLE_NANOS_MAX) {
            intake = null;
        }
    }

    /** The leadership is over. */
    void end() {
        isEnded = true;
        unstored.forEach(each -> each.then.accept(new CopyAnswer.Ended()));
        unstored.clear();
    }
}
