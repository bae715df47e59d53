package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the dead letters of one queue, and retains each until every target has responded: see
 * docs/internals/replication.md, "Dead letters between two queues".
 *
 * <pre>
 * dead letter ──routed──► in flight ──all confirm──► committed ──removed from source──► targets are notified
 *   │                  │ one refuses
 *   └─ no queue ───────┴──► at most once: dropped, as if committed · at least once: retried with backoff
 * </pre>
 *
 * Each attempt looks up the dead-letter exchange again, because policies may change it. A dead letter's publish id
 * consists of its source queue and its message id there, so a target detects a duplicate even from another leader of
 * the source. If a target has no leader, the dead letter waits for one, regardless of the strategy.
 *
 * <p>The queue limits how many dead letters are in flight. Owned by the queue's executor.
 */
final class DeadLetterPublisher implements DeadLetterSink {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterPublisher.class);
    /** Initial backoff before a refused dead letter is retried. It doubles with each attempt, up to the maximum. */
    private static final long MIN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(16);
    /** Delay before notifying target queues that they no longer need to deduplicate committed dead letters. */
    private static final long NOTIFY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int NOTIFY_BATCH_SIZE = 256;

    private final Services services;
    private final QueueName queue;
    private final DeadLetterSource source;
    private final SerialExecutor executor;
    private final ConfirmAggregator confirms;
    /** The target queues of each dead letter whose removal from the source is not yet committed. */
    private final Map<MessageId, List<QueueHandle>> targetsById = new HashMap<>();
    /** Per target queue, the dead letters whose removal from the source queue has not been reported yet. */
    private final Map<QueueHandle, IdRangeSetBuilder> unreported = new LinkedHashMap<>();

    /** Unroutable dead letters to retry once this node has the latest definitions. They count as in flight. */
    private final List<InFlightLetter> awaitingCatchUp = new ArrayList<>();

    /** Dead letters held back while this node's definitions may be stale. They count as in flight. */
    private final ArrayDeque<InFlightLetter> waiting = new ArrayDeque<>();

    private boolean isCatchingUp;
    /** The definitions that {@link #target} was computed from. Weak, so idle queues do not retain old versions. */
    private WeakReference<DefinitionsImage> cachedImage = new WeakReference<>(null);

    private @Nullable DeadLetterTarget target;
    private MessageId floor = MessageId.ZERO;
    private int unreportedCount;
    private long droppedCount;
    private boolean isNotifyScheduled;
    private boolean isClosed;
    private boolean isInDeadLetterCall;

    /** The services that the dead-letter publishers of all queues share. */
    record Services(VirtualHosts vhosts, Definitions definitions, PolicyMatcherCache policies, NodeClock clock) {}

    DeadLetterPublisher(Services services, QueueName queue, DeadLetterSource source, SerialExecutor executor) {
        this.services = services;
        this.queue = queue;
        this.source = source;
        this.executor = executor;
        this.confirms = new ConfirmAggregator(executor, services.vhosts().memory(), true, source);
    }

    @Override
    public void deadLetter(
            @Nullable MessageId id, Message message, QueueEvent.Reason reason, long attempts, Runnable onCommitted) {
        isInDeadLetterCall = true;
        send(new InFlightLetter(id, message, reason, attempts, onCommitted));
        isInDeadLetterCall = false;
    }

    /** Logs only when the number of drops reaches a power of two, so that a flood does not fill the log. */
    @Override
    public void onRefusedPublishDropped() {
        if (Long.bitCount(++droppedCount) == 1) {
            LOG.warn(
                    "dropped {} dead letters of refused publishes to {} so far: too many are waiting for their targets",
                    droppedCount,
                    queue);
        }
    }

    /** Completes a dead letter. Inside {@link #deadLetter} the callback is deferred, to avoid reentry. */
    private void complete(InFlightLetter letter) {
        if (isInDeadLetterCall) {
            executor.execute(letter.onCommitted);
        } else {
            letter.onCommitted.run();
        }
    }

    private void send(InFlightLetter letter) {
        waiting.add(letter);
        if (waiting.size() == 1) {
            sendWaiting();
        }
    }

    /** Sends the waiting dead letters in order, as long as this node's definitions are current. */
    private void sendWaiting() {
        for (InFlightLetter next = waiting.peek(); next != null && !isClosed; next = waiting.peek()) {
            try {
                route(next);
            } catch (StaleDefinitionsException e) {
                // A failure can be ignored, because sendWaiting() waits again if the definitions are still stale.
                services.definitions()
                        .whenCurrent()
                        .whenComplete((ignored, failure) -> executor.execute(this::sendWaiting));
                return;
            }
            waiting.poll();
        }
    }

    private void route(InFlightLetter letter) {
        DeadLetterTarget currentTarget = target();
        VirtualHost vhost = services.vhosts().find(queue.vhost());
        if (currentTarget == null || vhost == null) {
            complete(letter);
            return;
        }
        DeathHeaders.DeadLetter converted = DeathHeaders.toDeadLetter(
                letter.message,
                queue,
                letter.reason,
                letter.deliveries,
                currentTarget,
                services.clock().currentTimeMillis());
        PublishPath path = vhost.publishPath(PublishSource.DEAD_LETTER);
        RoutedMessage routed = route(path, converted.message());
        List<QueueHandle> queues = withoutCycles(converted, letter.reason, routed.queues());
        if (!queues.isEmpty()) {
            publish(path, letter, routed.message(), queues);
        } else if (routed.queues().isEmpty() && !letter.isCaughtUp) {
            awaitingCatchUp.add(letter);
            if (!isCatchingUp) {
                catchUpAndRetry(vhost);
            }
        } else if (currentTarget.isAtLeastOnce()
                && letter.id != null
                && routed.queues().isEmpty()) {
            scheduleRetry(letter);
        } else {
            complete(letter);
        }
    }

    /**
     * Fetches the latest definitions and retries the unroutable dead letters, because another node may just have
     * declared the exchange, queue or binding. One request covers all waiting dead letters.
     */
    private void catchUpAndRetry(VirtualHost vhost) {
        isCatchingUp = true;
        List<InFlightLetter> batch = List.copyOf(awaitingCatchUp);
        awaitingCatchUp.clear();
        vhost.catchUp()
                .whenComplete((ignored, failure) -> executor.execute(() -> {
                    isCatchingUp = false;
                    if (isClosed) {
                        return;
                    }
                    for (InFlightLetter letter : batch) {
                        // If fetching the definitions failed, the dead letter may yet be routable, so retry later.
                        letter.isCaughtUp = failure == null;
                        if (letter.isCaughtUp) {
                            send(letter);
                        } else {
                            scheduleRetry(letter);
                        }
                    }
                    if (!awaitingCatchUp.isEmpty() && !isCatchingUp) {
                        catchUpAndRetry(vhost);
                    }
                }));
    }

    private RoutedMessage route(PublishPath path, Message converted) {
        try {
            return path.admit(converted);
        } catch (BrokerException e) {
            LOG.debug("a dead letter of {} has no exchange: {}", queue, e.getMessage());
            return new RoutedMessage(converted, List.of());
        }
    }

    private List<QueueHandle> withoutCycles(
            DeathHeaders.DeadLetter converted, QueueEvent.Reason reason, List<QueueHandle> queues) {
        List<String> cyclic = DeathHeaders.findCycles(
                converted,
                reason,
                queues.stream().map(handle -> handle.name().value()).toList());
        return cyclic.isEmpty()
                ? queues
                : queues.stream()
                        .filter(handle -> !cyclic.contains(handle.name().value()))
                        .toList();
    }

    private void publish(PublishPath path, InFlightLetter letter, Message converted, List<QueueHandle> queues) {
        Message message = converted;
        if (letter.id != null) {
            targetsById.put(letter.id, queues);
            message = converted.withPublishId(PublishId.ofDeadLetter(source.incarnation(), letter.id));
        }
        boolean isResent = letter.wasSent;
        letter.wasSent = true;
        confirms.publish(
                path,
                new RoutedMessage(message, queues),
                isResent,
                nackedBy -> onPublishResult(letter, !nackedBy.isEmpty()));
    }

    private void onPublishResult(InFlightLetter letter, boolean isRefused) {
        if (isClosed) {
            return;
        }
        DeadLetterTarget currentTarget = target();
        if (isRefused && letter.id != null && currentTarget != null && currentTarget.isAtLeastOnce()) {
            scheduleRetry(letter);
        } else {
            complete(letter);
        }
    }

    private void scheduleRetry(InFlightLetter letter) {
        long delay = Math.min(MAX_RETRY_NANOS, MIN_RETRY_NANOS << Math.min(letter.attempts, 16));
        if (letter.attempts++ == 0) {
            LOG.info("no queue accepts a dead letter of {}; retrying later", queue);
        }
        executor.schedule(
                () -> {
                    if (!isClosed) {
                        send(letter);
                    }
                },
                delay);
    }

    private @Nullable DeadLetterTarget target() {
        DefinitionsImage image = services.definitions().image();
        if (!cachedImage.refersTo(image)) {
            QueueDefinition definition = image.queue(queue);
            target = definition == null
                    ? null
                    : DeadLetterTarget.of(definition, services.policies().forQueue(image, definition));
            cachedImage = new WeakReference<>(image);
        }
        return target;
    }

    @Override
    public void onSettled(IdRangeSet deadLetters, MessageId newFloor) {
        floor = newFloor;
        for (int range = 0; range < deadLetters.rangeCount(); range++) {
            for (long index = deadLetters.firstIndex(range); index <= deadLetters.lastIndex(range); index++) {
                recordSettled(new MessageId(deadLetters.epoch(range), index));
            }
        }
        if (unreportedCount >= NOTIFY_BATCH_SIZE) {
            notifyTargets();
        } else if (unreportedCount > 0 && !isNotifyScheduled) {
            isNotifyScheduled = true;
            executor.schedule(
                    () -> {
                        isNotifyScheduled = false;
                        notifyTargets();
                    },
                    NOTIFY_DELAY_NANOS);
        }
    }

    private void recordSettled(MessageId letter) {
        List<QueueHandle> queues = targetsById.remove(letter);
        if (queues != null) {
            for (QueueHandle handle : queues) {
                unreported
                        .computeIfAbsent(handle, key -> new IdRangeSetBuilder())
                        .add(letter.epoch(), letter.index());
                unreportedCount++;
            }
        }
    }

    private void notifyTargets() {
        if (!isClosed) {
            unreported.forEach((handle, ids) -> handle.onDeadLettersSettled(confirms, floor, ids.build()));
        }
        unreported.clear();
        unreportedCount = 0;
    }

    @Override
    public void close() {
        isClosed = true;
        targetsById.clear();
        unreported.clear();
        confirms.close();
    }

    /** A dead letter that is not committed yet. */
    private static final class InFlightLetter {
        private final @Nullable MessageId id;
        private final Message message;
        private final QueueEvent.Reason reason;
        private final long deliveries;
        private final Runnable onCommitted;
        private int attempts;
        private boolean wasSent;
        private boolean isCaughtUp;

        InFlightLetter(
                @Nullable MessageId id,
                Message message,
                QueueEvent.Reason reason,
                long deliveries,
                Runnable onCommitted) {
            this.id = id;
            this.message = message;
            this.reason = reason;
            this.deliveries = deliveries;
            this.onCommitted = onCommitted;
        }
    }
}
