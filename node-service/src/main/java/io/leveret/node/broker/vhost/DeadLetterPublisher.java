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
 * Publishes the dead letters of one queue, and keeps each until every target has answered: see
 * docs/internals/replication.md, "Dead letters between two queues".
 *
 * <pre>
 * dead letter ──routed──► in flight ──all confirm──► committed ──left for good──► the targets are told
 *   │                  │ one refuses
 *   └─ no queue ───────┴──► at most once: dropped, as committed · at least once: held, and tried again
 * </pre>
 *
 * Each attempt looks up the dead-letter exchange again, because policies may change it. The origin of a dead letter
 * names its source queue and its id there, so that a target recognises a copy, even one from another leader of the
 * source. If a target has no leader, the dead letter waits for one, whatever the strategy.
 *
 * <p>The queue limits how many dead letters are in flight. Owned by the queue's executor.
 */
final class DeadLetterPublisher implements DeadLetterSink {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterPublisher.class);
    /** Delay before a refused dead letter is published again. It doubles with each attempt, up to the longest. */
    private static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(16);
    /** The delay before targets are told that dead letters have left their source. Until then they remember them. */
    private static final long TELL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int TELL_LETTERS = 256;

    private final Services services;
    private final QueueName queue;
    private final DeadLetterSource source;
    private final SerialExecutor executor;
    private final ConfirmAggregator confirms;
    /** The targets of each dead letter that has not left its source for good. */
    private final Map<MessageId, List<QueueHandle>> receivers = new HashMap<>();
    /** For each target: dead letters that have left their source, and of which the target was not told yet. */
    private final Map<QueueHandle, IdRangeSetBuilder> untold = new LinkedHashMap<>();

    /**
     * Dead letters that found no queue, until this node has caught up with the cluster. Bounded like those in flight.
     */
    private final List<InFlightDeadLetter> unsure = new ArrayList<>();

    /** Dead letters that wait for current definitions. Bounded like those in flight. */
    private final ArrayDeque<InFlightDeadLetter> stalled = new ArrayDeque<>();

    private boolean isAsking;
    /** Weak, or each idle queue would keep definitions that were deleted since. */
    private WeakReference<DefinitionsImage> seen = new WeakReference<>(null);

    private @Nullable DeadLetterTarget target;
    private MessageId floor = MessageId.ZERO;
    private int untoldCount;
    private long droppedCount;
    private boolean isTellPlanned;
    private boolean isClosed;
    private boolean isAsked;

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
    public void deadLetter(@Nullable MessageId id, Message message, QueueEvent.Reason why, Runnable committed) {
        isAsked = true;
        send(new InFlightDeadLetter(id, message, why, committed));
        isAsked = false;
    }

    /** Logs at each power of two, so that a flood does not fill the log. */
    @Override
    public void onRefusedDropped() {
        if (Long.bitCount(++droppedCount) == 1) {
            LOG.warn(
                    "dropped {} dead letters of refused publishes to {} so far: too many are waiting for their targets",
                    droppedCount,
                    queue);
        }
    }

    /**
     * The caller of {@link #deadLetter} expects no answer before it returns. So an immediate answer is handed over as a
     * task.
     */
    private void done(InFlightDeadLetter deadLetter) {
        if (isAsked) {
            executor.execute(deadLetter.committed);
        } else {
            deadLetter.committed.run();
        }
    }

    private void send(InFlightDeadLetter deadLetter) {
        stalled.add(deadLetter);
        if (stalled.size() == 1) {
            sendStalled();
        }
    }

    /** Sends the waiting dead letters in order, for as long as this node may route. */
    private void sendStalled() {
        for (InFlightDeadLetter next = stalled.peek(); next != null && !isClosed; next = stalled.peek()) {
            try {
                route(next);
            } catch (StaleDefinitionsException e) {
                // A failure only means that the wait goes on.
                services.definitions()
                        .whenCurrent()
                        .whenComplete((current, failure) -> executor.execute(this::sendStalled));
                return;
            }
            stalled.poll();
        }
    }

    private void route(InFlightDeadLetter deadLetter) {
        DeadLetterTarget to = target();
        VirtualHost vhost = services.vhosts().find(queue.vhost());
        if (to == null || vhost == null) {
            done(deadLetter);
            return;
        }
        DeathHeaders.DeadLetter dead = DeathHeaders.dead(
                deadLetter.message, queue, deadLetter.why, to, services.clock().currentTimeMillis());
        PublishPath path = vhost.path(PublishSource.DEAD_LETTER);
        RoutedMessage route = route(path, dead.message());
        List<QueueHandle> queues = withoutCircles(dead, deadLetter.why, route.queues());
        if (!queues.isEmpty()) {
            publish(path, deadLetter, route.message(), queues);
        } else if (route.queues().isEmpty() && !deadLetter.isSure) {
            unsure.add(deadLetter);
            if (!isAsking) {
                ask(vhost);
            }
        } else if (to.isAtLeastOnce() && deadLetter.id != null && route.queues().isEmpty()) {
            hold(deadLetter);
        } else {
            done(deadLetter);
        }
    }

    /**
     * Catches up with the cluster once before a dead letter is given up, because another node may just have declared
     * the exchange, the queue or the binding. One request serves all dead letters that wait.
     */
    private void ask(VirtualHost vhost) {
        isAsking = true;
        List<InFlightDeadLetter> asked = List.copyOf(unsure);
        unsure.clear();
        vhost.upToDate()
                .whenComplete((nothing, failure) -> executor.execute(() -> {
                    isAsking = false;
                    if (isClosed) {
                        return;
                    }
                    for (InFlightDeadLetter each : asked) {
                        // A read that failed proves nothing, so it is repeated.
                        each.isSure = failure == null;
                        if (each.isSure) {
                            send(each);
                        } else {
                            hold(each);
                        }
                    }
                    if (!unsure.isEmpty() && !isAsking) {
                        ask(vhost);
                    }
                }));
    }

    private RoutedMessage route(PublishPath path, Message dead) {
        try {
            return path.admit(dead);
        } catch (BrokerException e) {
            LOG.debug("a dead letter of {} has no exchange: {}", queue, e.getMessage());
            return new RoutedMessage(dead, List.of());
        }
    }

    private List<QueueHandle> withoutCircles(
            DeathHeaders.DeadLetter dead, QueueEvent.Reason why, List<QueueHandle> queues) {
        List<String> circles = DeathHeaders.circles(
                dead, why, queues.stream().map(each -> each.name().value()).toList());
        return circles.isEmpty()
                ? queues
                : queues.stream()
                        .filter(each -> !circles.contains(each.name().value()))
                        .toList();
    }

    private void publish(PublishPath path, InFlightDeadLetter deadLetter, Message dead, List<QueueHandle> queues) {
        Message named = dead;
        if (deadLetter.id != null) {
            receivers.put(deadLetter.id, queues);
            named = dead.withOrigin(PublishId.ofDeadLetter(source.incarnation(), deadLetter.id));
        }
        boolean isResent = deadLetter.wasSent;
        deadLetter.wasSent = true;
        confirms.publish(
                path,
                new RoutedMessage(named, queues),
                isResent,
                refusing -> answered(deadLetter, !refusing.isEmpty()));
    }

    private void answered(InFlightDeadLetter deadLetter, boolean isRefused) {
        if (isClosed) {
            return;
        }
        DeadLetterTarget to = target();
        if (isRefused && deadLetter.id != null && to != null && to.isAtLeastOnce()) {
            hold(deadLetter);
        } else {
            done(deadLetter);
        }
    }

    private void hold(InFlightDeadLetter deadLetter) {
        long delay = Math.min(RETRY_NANOS_MAX, RETRY_NANOS_MIN << Math.min(deadLetter.tries, 16));
        if (deadLetter.tries++ == 0) {
            LOG.info("no queue accepts a dead letter of {}; retrying later", queue);
        }
        executor.schedule(
                () -> {
                    if (!isClosed) {
                        send(deadLetter);
                    }
                },
                delay);
    }

    private @Nullable DeadLetterTarget target() {
        DefinitionsImage image = services.definitions().image();
        if (!seen.refersTo(image)) {
            QueueDefinition definition = image.queue(queue);
            target = definition == null
                    ? null
                    : DeadLetterTarget.of(definition, services.policies().forQueue(image, definition));
            seen = new WeakReference<>(image);
        }
        return target;
    }

    // Dead letters that have left their source for good.

    @Override
    public void settled(IdRangeSet deadLetters, MessageId lowest) {
        floor = lowest;
        for (int run = 0; run < deadLetters.runCount(); run++) {
            for (long index = deadLetters.firstIndex(run); index <= deadLetters.lastIndex(run); index++) {
                settled(new MessageId(deadLetters.epoch(run), index));
            }
        }
        if (untoldCount >= TELL_LETTERS) {
            tell();
        } else if (untoldCount > 0 && !isTellPlanned) {
            isTellPlanned = true;
            executor.schedule(
                    () -> {
                        isTellPlanned = false;
                        tell();
                    },
                    TELL_NANOS);
        }
    }

    private void settled(MessageId deadLetter) {
        List<QueueHandle> queues = receivers.remove(deadLetter);
        if (queues != null) {
            for (QueueHandle each : queues) {
                untold.computeIfAbsent(each, none -> new IdRangeSetBuilder())
                        .add(deadLetter.epoch(), deadLetter.index());
                untoldCount++;
            }
        }
    }

    private void tell() {
        if (!isClosed) {
            untold.forEach((handle, deadLetters) -> handle.deadLettersSettled(confirms, floor, deadLetters.build()));
        }
        untold.clear();
        untoldCount = 0;
    }

    @Override
    public void close() {
        isClosed = true;
        receivers.clear();
        untold.clear();
        confirms.close();
    }

    /** A dead letter that is not committed. */
    private static final class InFlightDeadLetter {
        private final @Nullable MessageId id;
        private final Message message;
        private final QueueEvent.Reason why;
        private final Runnable committed;
        private int tries;
        private boolean wasSent;
        private boolean isSure;

        InFlightDeadLetter(@Nullable MessageId id, Message message, QueueEvent.Reason why, Runnable committed) {
            this.id = id;
            this.message = message;
            this.why = why;
            this.committed = committed;
        }
    }
}
