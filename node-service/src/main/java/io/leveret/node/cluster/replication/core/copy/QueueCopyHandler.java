package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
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
import org.jspecify.annotations.Nullable;

/**
 * Handles cross-cluster replication requests at a queue's leader. In the active cluster it keeps one
 * {@link QueueCopySource} per passive copy, up to {@link #MAX_SOURCES}; in a passive cluster, one
 * {@link QueueCopySink}. Each session has at most one request in flight. Deterministic; owned by the queue's executor.
 */
public final class QueueCopyHandler {
    private static final int MAX_SOURCES = 4;
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int MAX_PAGE_MESSAGES = 1024;

    /** Reads messages, synchronously or asynchronously. Unreadable messages are omitted from the result. */
    @FunctionalInterface
    public interface MessageReader {
        void read(List<LiveMessage> messages, Consumer<List<MessageCopy>> callback);
    }

    private record PendingPut(MessageId lastEvent, Consumer<QueueCopyResponse> callback) {}

    private final LeaderCore core;
    private final LeaderLog log;
    private final QueueLeader queue;
    private final MessageReader reader;
    private final ServingState serving;

    /** Sources by session id, least recently used first. */
    private final Map<Long, QueueCopySource> sources = new LinkedHashMap<>(2, 1, true);

    private final ArrayDeque<PendingPut> pendingPuts = new ArrayDeque<>(0);
    private @Nullable QueueCopySink sink;

    public QueueCopyHandler(LeaderCore core, QueueLeader queue, MessageReader reader, ServingState serving) {
        this.core = core;
        this.log = core.log();
        this.queue = queue;
        this.reader = reader;
        this.serving = serving;
        log.setEventListener(this::onEventApplied);
    }

    private void onEventApplied(TailEvent event) {
        for (QueueCopySource source : sources.values()) {
            source.onEventApplied(event);
        }
        if (sink != null) {
            sink.onEventApplied(event);
        }
    }

    /** Handles a request, and calls back exactly once. {@code budget} is a byte limit shared by all queues. */
    public void handle(QueueCopyRequest request, AtomicLong budget, long now, Consumer<QueueCopyResponse> callback) {
        if (!isLeaderReady()) {
            callback.accept(new QueueCopyResponse.Refused("its leader is changing, or has no majority"));
        } else if (request instanceof QueueCopyRequest.Survey survey) {
            callback.accept(handleSurvey(survey, now));
        } else if (request instanceof QueueCopyRequest.Compare compare) {
            callback.accept(handleCompare(compare, now));
        } else if (request instanceof QueueCopyRequest.Pull pull) {
            handlePull(pull, findSource(pull.session(), now), budget, callback);
        } else if (request instanceof QueueCopyRequest.Put put) {
            handlePut(put, now, callback);
        } else {
            handleRead((QueueCopyRequest.Read) request, callback);
        }
    }

    /** Returns whether all inherited events are committed, and the leader may copy. */
    private boolean isLeaderReady() {
        MessageId committed = log.committed();
        return serving.allows(Operation.COPY)
                && (committed.epoch() == log.epoch()
                        || committed.equals(log.state().end()));
    }

    private QueueMode mode() {
        QueueMode activeMode = serving.has(Reason.SWITCHOVER) ? QueueMode.PAUSED : QueueMode.SERVING;
        return serving.has(Reason.PASSIVE) ? QueueMode.PASSIVE : activeMode;
    }

    private QueueCopyResponse handleCompare(QueueCopyRequest.Compare compare, long now) {
        if (compare.liveIds().from().equals(MessageId.ZERO)) {
            sources.put(compare.session(), new QueueCopySource(log));
            if (sources.size() > MAX_SOURCES) {
                sources.remove(sources.keySet().iterator().next());
            }
        }
        QueueCopySource source = findSource(compare.session(), now);
        return source == null ? new QueueCopyResponse.SessionEnded() : source.compare(compare.liveIds());
    }

    private @Nullable QueueCopySource findSource(long session, long now) {
        QueueCopySource source = sources.get(session);
        if (source == null || source.isInvalid()) {
            sources.remove(session);
            return null;
        }
        source.lastUsedNanos = now;
        return source;
    }

    private void handlePull(
            QueueCopyRequest.Pull pull,
            @Nullable QueueCopySource source,
            AtomicLong budget,
            Consumer<QueueCopyResponse> callback) {
        if (source == null) {
            callback.accept(new QueueCopyResponse.SessionEnded());
            return;
        }
        Consumer<List<MessageCopy>> respond = copies -> {
            // A switchover must wait until messages that an unclean promotion left on other replicas are merged.
            boolean isQuiescent = core.isQuiescent()
                    && !queue.hasDeadLettersAtRisk()
                    && (!serving.has(Reason.SWITCHOVER)
                            || log.unmergedReplicas().isEmpty());
            callback.accept(
                    serving.has(Reason.CLOSED) || source.isInvalid()
                            ? new QueueCopyResponse.SessionEnded()
                            : source.buildBatch(copies, isQuiescent ? mode() : QueueMode.SERVING));
        };
        if (pull.wantsRequeues()) {
            source.reserveRequeues(budget);
        }
        List<LiveMessage> messages = source.selectMessages(budget);
        if (messages.isEmpty()) {
            respond.accept(List.of());
        } else {
            reader.read(messages, respond);
        }
    }

    private QueueCopyResponse handleSurvey(QueueCopyRequest.Survey survey, long now) {
        if (survey.from().equals(MessageId.ZERO) && serving.has(Reason.PASSIVE)) {
            sink = new QueueCopySink(survey.session(), log, queue);
            sink.lastUsedNanos = now;
        }
        IdRangeSet live = log.state().queue().live().ids(survey.from(), MessageId.LAST, ReplicaDiff.MAX_ID_RANGES);
        IdRangeSet pageIds = live.slice(0, ReplicaDiff.MAX_ID_RANGES);
        return new QueueCopyResponse.LiveIds(
                survey.from(),
                pageIds.isEmpty() ? survey.from() : pageIds.last(),
                pageIds,
                pageIds.rangeCount() == live.rangeCount(),
                mode());
    }

    private void handlePut(QueueCopyRequest.Put put, long now, Consumer<QueueCopyResponse> callback) {
        QueueCopySink current = sink;
        if (!serving.has(Reason.PASSIVE)) {
            callback.accept(new QueueCopyResponse.Refused("it is not passive"));
        } else if (current == null || current.session != put.session() || current.isInvalid()) {
            callback.accept(new QueueCopyResponse.SessionEnded());
        } else if (!current.hasOnlyEarlierEpochs(put)) {
            callback.accept(new QueueCopyResponse.Refused("its epoch is still behind that of the active queue"));
        } else {
            current.lastUsedNanos = now;
            current.apply(put);
            if (current.isInvalid()) {
                callback.accept(new QueueCopyResponse.SessionEnded());
            } else {
                pendingPuts.add(new PendingPut(log.state().end(), callback));
                endOfBatch();
            }
        }
    }

    private void handleRead(QueueCopyRequest.Read read, Consumer<QueueCopyResponse> callback) {
        LiveMessages live = log.state().queue().live();
        List<LiveMessage> messages =
                BackfillSelector.selectBatch(live, read.ids(), MAX_PAGE_MESSAGES, MessageFragment.MAX_BYTES);
        MessageId to = messages.isEmpty()
                ? MessageId.LAST
                : messages.get(messages.size() - 1).id();
        reader.read(
                messages,
                copies -> callback.accept(
                        copies.size() == messages.size()
                                ? new QueueCopyResponse.Page(copies, to)
                                : new QueueCopyResponse.Refused("a message cannot be read from disk")));
    }

    /** Acknowledges the Put requests whose changes are now on disk on all in-sync replicas. */
    public void endOfBatch() {
        while (!pendingPuts.isEmpty() && core.tryAcknowledge(pendingPuts.element().lastEvent)) {
            pendingPuts.remove().callback.accept(new QueueCopyResponse.Stored());
        }
    }

    /** Removes invalid and idle sessions. */
    public void tick(long now) {
        sources.values().removeIf(source -> source.isInvalid() || now - source.lastUsedNanos > IDLE_TIMEOUT_NANOS);
        if (sink != null && now - sink.lastUsedNanos > IDLE_TIMEOUT_NANOS) {
            sink = null;
        }
    }

    /** Ends the pending requests when the leadership ends. */
    public void close() {
        pendingPuts.forEach(put -> put.callback.accept(new QueueCopyResponse.SessionEnded()));
        pendingPuts.clear();
    }
}
