package io.leveret.node.bridge;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.UserRights;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.UsedQueues;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.Routed;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An exchange or a queue of this cluster as the target of a bridge. */
final class LocalTarget implements Target, Publisher {
    private static final int KIB = 1024;
    /** How much may wait for the answers of queues. A larger message goes alone. */
    private static final int UNANSWERED_KIB_MAX = 32 * KIB;

    private static final long ALARM_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LocalBroker broker;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private final UserRights rights;
    private final long serial;
    private final Semaphore room = new Semaphore(UNANSWERED_KIB_MAX);
    private @Nullable VirtualHost vhost;
    private @Nullable Listener listener;
    private volatile @Nullable QueueHandle handle;
    private volatile boolean isBlocked;
    private volatile boolean isClosed;
    /** The queues that have refused a message, by its tag. A retry goes only to these. */
    private final Map<Long, Routed> refused = new ConcurrentHashMap<>();
    /** By the numbers of the publishes. Accessed on the event loop only, like the fields below. */
    private final Map<Long, Attempt> unanswered = new HashMap<>();

    private long published;

    private final UsedQueues queues = new UsedQueues();

    LocalTarget(LocalBroker broker, BridgePlan plan, BrokerAddress address) {
        this.broker = broker;
        this.plan = plan;
        this.address = address;
        this.rights = broker.rights(plan.writer());
        this.serial = broker.nextSerial();
    }

    /** A message on its way to its queues. */
    private static final class Unanswered {
        private final long tag;
        private final Message message;
        private final int kib;
        final boolean isRetry;
        private final List<QueueHandle> refusing = new ArrayList<>();
        private int left;

        Unanswered(long tag, Routed routed, int kib, boolean isRetry) {
            this.isRetry = isRetry;
            this.tag = tag;
            this.message = routed.message();
            this.kib = kib;
            this.left = routed.queues().size();
        }
    }

    private record Attempt(Unanswered publish, QueueHandle queue) {}

    @Override
    public void open(Listener hears) throws BridgeException {
        listener = hears;
        VirtualHost found = broker.vhost(address.localVhost());
        vhost = found;
        Topology topology = new LocalTopology(found, rights, "");
        plan.atTarget().declare(topology);
        String queue = plan.to().queue();
        String exchange = plan.to().exchange();
        if (queue != null) {
            if (QueueKind.of(queue).isInternal()) {
                throw new BridgeException("queue '" + queue + "' is internal: only the broker publishes to it");
            }
            topology.declareIfMissing(
                    new SourcePlace.Queue(queue, true, false, plan.to().queueArguments()));
            handle = LocalBroker.await(found.openQueue(queue, ""));
        } else if (exchange != null && !exchange.isEmpty()) {
            LocalBroker.await(found.inspectExchange(exchange));
        }
    }

    private Listener listener() {
        if (listener == null) {
            throw new IllegalStateException("not open");
        }
        return listener;
    }

    @Override
    public void publish(long tag, Message message, boolean isRepeated) {
        if (!isBlocked && broker.isBlocked().getAsBoolean()) {
            isBlocked = true;
            listener().blocked(true);
            broker.executor().schedule(this::checkAlarm, ALARM_CHECK_NANOS);
        }
        Routed again = refused.remove(tag);
        Routed routed;
        try {
            // A queue may have been deleted to be declared with more room.
            routed = again != null && again.queues().stream().noneMatch(QueueHandle::isDeleted)
                    ? again
                    : destinations(tag, message);
        } catch (AccessRefusedException e) {
            listener().ended(String.valueOf(e.getMessage()));
            return;
        } catch (BrokerException e) {
            if (plan.atTarget().steps().isEmpty()) {
                listener().refused(List.of(tag), String.valueOf(e.getMessage()), true);
            } else {
                // The next run declares what is missing.
                listener().ended(String.valueOf(e.getMessage()));
            }
            return;
        }
        if (routed.queues().isEmpty()) {
            listener().unroutable();
            listener().confirmed(List.of(tag));
            return;
        }
        int kib = Math.min(UNANSWERED_KIB_MAX, 1 + message.memoryBytes() / KIB);
        try {
            room.acquire(kib);
        } catch (InterruptedException e) {
            Interruption.keep();
            return;
        }
        Unanswered publish = new Unanswered(tag, routed, kib, again != null);
        broker.executor().execute(() -> publish(publish, routed.queues(), isRepeated));
    }

    private Routed destinations(long tag, Message message) {
        QueueHandle only = handle;
        if (plan.to().isKeepingOrigin() && only != null) {
            rights.publish(new ExchangeName(only.name().vhost(), ""));
            return new Routed(message, List.of(only));
        }
        Routed routed = route(message);
        return routed.queues().isEmpty() && listener().hasNewDefinitions(tag) ? route(message) : routed;
    }

    private Routed route(Message message) {
        VirtualHost open = vhost;
        if (open == null) {
            throw new IllegalStateException("not open");
        }
        rights.publish(new ExchangeName(open.name(), message.exchange())).check(message.routingKey());
        return plan.from().place() instanceof SourcePlace.Queue source && source.isOfCopies()
                ? open.routeCopy(message)
                : open.route(message);
    }

    private void publish(Unanswered publish, Collection<QueueHandle> to, boolean isRepeated) {
        for (QueueHandle each : to) {
            long number = ++published;
            unanswered.put(number, new Attempt(publish, each));
            queues.add(each);
            if (isRepeated) {
                each.publishAgain(this, number, publish.message);
            } else {
                each.publish(this, number, publish.message);
            }
        }
    }

    @Override
    public CompletionStage<QueueDemand> demand(Runnable whenConsumersLeave) {
        QueueHandle queue = handle;
        return queue == null
                ? CompletableFuture.failedFuture(new IllegalStateException("no queue"))
                : queue.demand(whenConsumersLeave);
    }

    /** Runs on the event loop until the alarm has ended. */
    private void checkAlarm() {
        if (isClosed) {
            return;
        }
        if (broker.isBlocked().getAsBoolean()) {
            broker.executor().schedule(this::checkAlarm, ALARM_CHECK_NANOS);
        } else {
            isBlocked = false;
            listener().blocked(false);
        }
    }

    @Override
    public void answered(long number, boolean isConfirmed) {
        Attempt attempt = unanswered.remove(number);
        if (attempt == null) {
            return;
        }
        Unanswered publish = attempt.publish();
        // A deleted queue confirms what it drops. A held message is then routed again, like those behind it.
        if (!isConfirmed
                || (publish.isRetry
                        && plan.to().queue() == null
                        && attempt.queue().isDeleted())) {
            publish.refusing.add(attempt.queue());
        }
        if (--publish.left > 0) {
            return;
        }
        room.release(publish.kib);
        if (!publish.refusing.isEmpty()) {
            refused.put(publish.tag, new Routed(publish.message, publish.refusing));
            String queue = publish.refusing.get(0).name().value();
            listener().refused(List.of(publish.tag), "queue '" + queue + "' is full, or has no leader", true);
        } else if (plan.to().queue() != null && attempt.queue().isDeleted()) {
            listener().ended("destination queue '" + plan.to().queue() + "' no longer exists");
        } else {
            listener().confirmed(List.of(publish.tag));
        }
    }

    @Override
    public long channelSerial() {
        return serial;
    }

    /** The source delivers again what is not acknowledged, to the next run of this bridge. */
    @Override
    public boolean isContinuedByOthers() {
        return plan.ackMode() == AckMode.ON_CONFIRM;
    }

    @Override
    public SerialExecutor executor() {
        return broker.executor();
    }

    @Override
    public void close() {
        isClosed = true;
        broker.executor().execute(() -> queues.close(this));
    }
}
