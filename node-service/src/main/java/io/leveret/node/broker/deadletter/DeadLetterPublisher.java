package io.leveret.node.broker.deadletter;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.deadletter.RouteResolver.Route;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.diagnosis.DeadLetterBlockage;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.core.DeadLetterForwarder;
import io.leveret.node.broker.queue.core.DeadLetterStore;
import io.leveret.node.broker.vhost.ConfirmAggregator;
import io.leveret.node.broker.vhost.ConfirmAggregator.Refusal;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.StaleDefinitionsException;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the dead letters of one queue, and decides what a missing route or a refusal means for each: see
 * docs/internals/replication.md, "Dead letters between two queues".
 *
 * <pre>
 * backlog ──► loaded ──► routed ──► sent ──all targets confirm──► completed
 *    ▲                     │          │
 *    └─────── parked ◄─────┴──────────┴──► discarded: at-most-once, and no route, a cycle or a full target
 * </pre>
 *
 * Each target has its own {@link WaitingList}, and gets no dead letter while an earlier one waits there. A dead
 * letter's publish id consists of its source queue and its message id there, so a target detects a duplicate even from
 * another leader of the source. Owned by the queue's executor. {@link DeadLetterLoader} limits its memory.
 */
final class DeadLetterPublisher implements DeadLetterForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterPublisher.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Definitions definitions;
    private final QueueName queue;
    private final long incarnation;
    /** Whether the messages are delayed ones or wills, which leave this way without having failed. */
    private final boolean isReleasing;

    private final SerialExecutor executor;
    private final DeadLetterStore store;
    private final RouteResolver routes;
    private final ConfirmAggregator confirms;
    private final DeadLetterBacklog backlog = new DeadLetterBacklog();
    private final SendHistory history = new SendHistory();
    private final DeadLetterLoader loader;
    private final SettlementNotifier notifier;
    private final Map<QueueHandle, TargetQueue> targets = new LinkedHashMap<>();

    /** Dead letters to route in order. They stay here while this node's definitions may be stale. */
    private final ArrayDeque<Loaded> unrouted = new ArrayDeque<>(1);

    /** Unroutable dead letters to route again once this node has the latest definitions. */
    private final List<Loaded> awaitingCatchUp = new ArrayList<>();

    /** Why the last dead letter was parked without a target, and the queue that was too small for it, if any. */
    private DeadLetterBlockage.Kind unroutableKind = DeadLetterBlockage.Kind.NO_ROUTE;

    private @Nullable String undersizedTarget;

    private boolean wasBlocked;
    private long blockedTicks;
    private long discardedCount;
    private boolean isBlockageLogged;
    private boolean isCatchingUp;
    private boolean isTickScheduled;
    private boolean isClosed;

    private record Loaded(SendAttempt attempt, Message message) {}

    DeadLetterPublisher(
            RouteResolver.Services services,
            QueueName queue,
            DeadLetterSource source,
            SerialExecutor executor,
            DeadLetterStore store) {

        this.isReleasing = QueueKind.of(queue).isInternal();
        this.definitions = services.definitions();
        this.queue = queue;
        this.incarnation = source.incarnation();
        this.executor = executor;
        this.store = store;
        this.routes = new RouteResolver(services, queue);
        this.confirms = services.vhosts().newDeadLetterPublisher(executor, source);
        this.notifier = new SettlementNotifier(confirms);
        this.loader = new DeadLetterLoader(
                executor, store, backlog, (attempt, message) -> submit(new Loaded(attempt, message)));
    }

    @Override
    public void add(MessageId id) {
        backlog.add(id);
    }

    @Override
    public long newCount() {
        return backlog.newCount();
    }

    @Override
    public void sendWaiting() {
        loader.load();
        scheduleTickIfBusy();
    }

    @Override
    public Set<MessageId> inFlight() {
        return loader.inFlight();
    }

    @Override
    public boolean isBlocked(MessageId id) {
        return backlog.isParked(id)
                && !loader.inFlight().contains(id)
                && targets.values().stream().noneMatch(each -> each.waiting.contains(id) && each.blockage() == null);
    }

    private void submit(Loaded letter) {
        unrouted.add(letter);
        if (unrouted.size() == 1) {
            routeAll();
        }
    }

    private void routeAll() {
        for (Loaded next = unrouted.peek(); next != null && !isClosed; next = unrouted.peek()) {
            try {
                route(next);
            } catch (StaleDefinitionsException e) {
                // A failure can be ignored, because routeAll() waits again if the definitions are still stale.
                definitions.whenCurrent().whenComplete((ignored, failure) -> executor.execute(this::routeAll));
                return;
            }
            backlog.onRouted(next.attempt);
            unrouted.poll();
        }
    }

    private void route(Loaded letter) {
        SendAttempt attempt = letter.attempt;
        confirms.setOrdered(routes.isAtLeastOnce()); // otherwise a full target's refusal is final
        if (attempt.isObsolete()) {
            loader.release(attempt);
            return;
        }
        Route route = routes.resolve(letter.message, store.reason(attempt.id), store.attempts(attempt.id));
        if (route != null && !route.queues().isEmpty()) {
            send(attempt, route);
            return;
        }
        backlog.unpark(attempt.id);
        String cause = route == null ? "no queue is bound for them" : "they would cycle without a rejection";
        if (routes.isAtLeastOnce()) {
            logBlockage(cause);
            unroutableKind = route == null ? DeadLetterBlockage.Kind.NO_ROUTE : DeadLetterBlockage.Kind.CYCLE;
            undersizedTarget = null;
            backlog.parkUnroutable(attempt.id);
            loader.release(attempt);
        } else if (loader.isAwaiting(attempt.id, any -> true)) {
            backlog.retryLater(attempt.id); // a target of the former route may still confirm it
            loader.release(attempt);
        } else if (route == null && attempt.state != SendAttempt.State.CAUGHT_UP) {
            awaitingCatchUp.add(letter);
            catchUp();
        } else if (isReleasing) {
            if (QueueKind.of(queue) == QueueKind.DELAY) {
                logDiscard(cause);
            }
            routes.recordUnroutable(letter.message);
            complete(attempt, MessageOutcome.UNROUTABLE);
        } else {
            logDiscard(cause);
            complete(attempt, route == null ? MessageOutcome.TARGET_MISSING : MessageOutcome.CYCLE);
        }
    }

    /** Fetches the latest definitions before a discard, because another node may just have declared the route. */
    private void catchUp() {
        if (isCatchingUp || awaitingCatchUp.isEmpty()) {
            return;
        }
        isCatchingUp = true;
        List<Loaded> batch = List.copyOf(awaitingCatchUp);
        awaitingCatchUp.clear();
        definitions
                .fetchLatest()
                .whenComplete((ignored, failure) -> executor.execute(() -> onCaughtUp(batch, failure == null)));
    }

    private void onCaughtUp(List<Loaded> batch, boolean isCurrent) {
        if (isClosed) {
            return;
        }
        for (Loaded letter : batch) {
            if (isCurrent) {
                letter.attempt.state = SendAttempt.State.CAUGHT_UP;
                submit(letter);
            } else {
                backlog.retryLater(letter.attempt.id);
                loader.release(letter.attempt);
            }
        }
        isCatchingUp = false;
        catchUp();
    }

    /** Sends a dead letter to those of its targets that lack it and can take it now, and parks it for the others. */
    private void send(SendAttempt attempt, Route route) {
        MessageId id = attempt.id;
        List<TargetQueue> lacking = selectTargets(attempt, route);
        List<QueueHandle> handles = new ArrayList<>(lacking.size());
        for (TargetQueue target : lacking) {
            if (target.admits(id)) {
                backlog.unpark(id, target.waiting);
                target.onSent();
                attempt.awaited.add(target);
                handles.add(target.handle);
            } else {
                backlog.park(id, target.waiting);
            }
        }
        if (handles.isEmpty()) {
            loader.release(attempt);
            return;
        }
        Message message = route.message().withPublishId(PublishId.ofDeadLetter(incarnation, id));
        boolean isRedelivered = history.isResent(attempt.id) || store.mayBeRepeat(attempt.id);
        confirms.publishInOrder(
                route.path(), new RoutedMessage(message, handles), isRedelivered, new Copies(attempt, route));
    }

    /** If a target that it waits for has left the route, all queues get it. Those that have it deduplicate it. */
    private List<TargetQueue> selectTargets(SendAttempt attempt, Route route) {
        MessageId id = attempt.id;
        List<TargetQueue> all = new ArrayList<>(route.queues().size());
        route.queues().forEach(handle -> all.add(targets.computeIfAbsent(handle, TargetQueue::new)));
        if (attempt.list != null) {
            List<TargetQueue> waiting = new ArrayList<>(all);
            waiting.removeIf(target -> !target.waiting.contains(id));
            waiting.forEach(target -> target.waiting.skipInSweep(id, attempt.bytes));
            if (waiting.size() == backlog.listCount(id)) {
                return waiting;
            }
            backlog.unpark(id);
            all.removeIf(target -> loader.isAwaiting(id, target::equals));
        }
        history.onRoutedToAll(id);
        return all;
    }

    private TargetQueue target(QueueHandle handle) {
        return Objects.requireNonNull(targets.get(handle));
    }

    /** Handles each target's result when it arrives, so that a slow target delays no retry to another. */
    private final class Copies implements ConfirmAggregator.CopyListener {
        private final SendAttempt attempt;
        private final Route route;

        Copies(SendAttempt attempt, Route route) {
            this.attempt = attempt;
            this.route = route;
        }

        @Override
        public boolean isInOrder(QueueHandle queue) {
            return !target(queue).waiting.hasBefore(attempt.id);
        }

        @Override
        public void onResult(QueueHandle queue, PublishOutcome outcome) {
            if (isClosed) {
                return;
            }
            TargetQueue target = target(queue);
            attempt.awaited.remove(target);
            if (outcome.isConfirmed()) {
                target.onConfirmed();
            } else {
                onRefused(attempt, target, outcome, route.message().body().length);
            }
            resume(target);
            if (backlog.isParked(attempt.id) || loader.isAwaiting(attempt.id, any -> true)) {
                history.onSent(attempt.id);
                if (attempt.awaited.isEmpty()) {
                    loader.release(attempt);
                }
            } else {
                notifier.onCompleted(attempt.id, route.queues());
                complete(attempt, isReleasing ? MessageOutcome.RELEASED : MessageOutcome.DEAD_LETTERED);
            }
        }
    }

    private void resume(TargetQueue target) {
        if (!target.waiting.isEmpty()) {
            backlog.onCapacityChanged(target.waiting);
            store.wakeUp();
        }
    }

    private void onRefused(SendAttempt attempt, TargetQueue target, PublishOutcome reported, int bodyBytes) {
        QueueSettings settings = routes.settingsOf(target.handle);
        boolean isFull = reported == PublishOutcome.FULL
                || (reported == PublishOutcome.UNKNOWN && target.checkFull(settings, bodyBytes, executor));
        String cause = new Refusal(target.handle, isFull ? PublishOutcome.FULL : reported).describe();
        if (isFull && !routes.isAtLeastOnce()) {
            logDiscard(cause);
            history.onDiscarded(attempt.id);
            attempt.refusedBy = target.handle.name().value();
            target.onCompleted();
            return;
        }
        history.onUnconfirmed(attempt.id);
        if (isFull && bodyBytes > settings.maxLengthBytes()) {
            // It waits for a higher limit outside the target's list, where it would block the smaller ones behind it.
            logBlockage(cause);
            unroutableKind = DeadLetterBlockage.Kind.TARGET_FULL;
            undersizedTarget = target.handle.name().value();
            target.onCompleted();
            backlog.parkUnroutable(attempt.id);
            return;
        }
        if (reported == PublishOutcome.OUT_OF_ORDER) {
            target.onOutOfOrder();
        } else {
            logBlockage(cause);
            target.isFull = isFull;
            target.onFailed(executor, () -> resume(target));
        }
        backlog.park(attempt.id, target.waiting);
    }

    private void complete(SendAttempt attempt, MessageOutcome outcome) {
        loader.release(attempt);
        boolean isRefused = history.isDiscarded(attempt.id);
        history.remove(attempt.id);
        store.complete(attempt.id, isRefused ? MessageOutcome.TARGET_FULL : outcome, attempt.refusedBy);
    }

    @Override
    public @Nullable DeadLetterBlockage blockage() {
        long millis = TimeUnit.NANOSECONDS.toMillis(blockedTicks * TICK_NANOS);
        for (TargetQueue target : targets.values()) {
            DeadLetterBlockage.Kind kind = target.blockage();
            if (kind != null) {
                return new DeadLetterBlockage(
                        kind, routes.exchange(), target.handle.name().value(), millis);
            }
        }
        return backlog.hasUnroutable()
                ? new DeadLetterBlockage(unroutableKind, routes.exchange(), undersizedTarget, millis)
                : null;
    }

    /** A single tick without a blockage does not end it, because a retry may just be in flight. */
    private void updateBlockedTime() {
        boolean isBlocked = blockage() != null;
        blockedTicks = isBlocked || (wasBlocked && store.count() > 0 && !targets.isEmpty()) ? blockedTicks + 1 : 0;
        wasBlocked = isBlocked;
    }

    private void logBlockage(String cause) {
        if (!isBlockageLogged) {
            isBlockageLogged = true;
            LOG.info("dead letters wait in queue {}: {}", queue, cause);
        }
    }

    /** Logs only when the number reaches a power of two, so that a flood does not fill the log. */
    private void logDiscard(String cause) {
        if (Long.bitCount(++discardedCount) == 1) {
            LOG.warn("queue {} discards dead letters ({} so far): {}", queue, discardedCount, cause);
        }
    }

    private void scheduleTickIfBusy() {
        if (!targets.isEmpty() || backlog.hasParked()) {
            scheduleTick();
        }
    }

    private void scheduleTick() {
        if (!isTickScheduled) {
            isTickScheduled = true;
            executor.schedule(this::tick, TICK_NANOS);
        }
    }

    private void tick() {
        isTickScheduled = false;
        if (isClosed) {
            return;
        }
        notifier.flush();
        targets.values().removeIf(TargetQueue::isIdle);
        for (TargetQueue target : List.copyOf(targets.values())) {
            if (target.hasInFlight() && !target.handle.hasLeader()) {
                confirms.abort(target.handle);
            }
        }
        loader.markStalled();
        if (routes.pollChanged()) {
            backlog.onDefinitionsChanged();
        }
        if (backlog.tick()) {
            store.wakeUp();
        }
        updateBlockedTime();
        isBlockageLogged &= backlog.hasParked();
        scheduleTickIfBusy();
    }

    @Override
    public void onSettled(IdRangeSet deadLetters, MessageId floor) {
        if (!isClosed) {
            history.trim(floor);
            notifier.onSettled(deadLetters, floor, store.count());
            scheduleTick();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        loader.close();
        confirms.close();
    }
}
