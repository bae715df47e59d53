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
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
    /** Accessed on the event loop only, like {@link #queues}. */
    private final Map<Long, Unanswered> unanswered = new HashMap<>();

    private final UsedQueues queues = new UsedQueues();

    LocalTarget(LocalBroker broker, BridgePlan plan, BrokerAddress address) {
        this.broker = broker;
        this.plan = plan;
        this.address = address;
        this.rights = broker.rights(plan.writer());
        this.serial = broker.nextSerial();
    }

    private static final class Unanswered {
        private final int kib;
        private int left;
        private boolean isRefused;

        Unanswered(int kib, int left) {
            this.kib = kib;
            this.left = left;
        }
    }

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
    public void publish(long number, Message message, boolean isRepeated) {
        if (!isBlocked && broker.isBlocked().getAsBoolean()) {
            isBlocked = true;
            listener().blocked(true);
            broker.executor().schedule(this::checkAlarm, ALARM_CHECK_NANOS);
        }
        Message routed;
        Collection<QueueHandle> to;
        QueueHandle only = handle;
        try {
            if (plan.to().isKeepingOrigin() && only != null) {
                rights.publish(new ExchangeName(only.name().vhost(), ""));
                routed = message;
                to = List.of(only);
            } else {
                Routed result = route(message);
                if (result.queues().isEmpty() && listener().hasNewDefinitions(number)) {
                    result = route(message);
                }
                routed = result.message();
                to = result.queues();
            }
        } catch (AccessRefusedException | BrokerException e) {
            listener().ended(String.valueOf(e.getMessage()));
            return;
        }
        if (to.isEmpty()) {
            listener().unroutable(message);
            listener().confirmed(number, false);
            return;
        }
        int kib = Math.min(UNANSWERED_KIB_MAX, 1 + message.memoryBytes() / KIB);
        try {
            room.acquire(kib);
        } catch (InterruptedException e) {
            Interruption.keep();
            return;
        }
        broker.executor().execute(() -> publish(number, routed, to, isRepeated, kib));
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

    private void publish(long number, Message message, Collection<QueueHandle> to, boolean isRepeated, int kib) {
        unanswered.put(number, new Unanswered(kib, to.size()));
        for (QueueHandle each : to) {
            queues.add(each);
            if (isRepeated) {
                each.publishAgain(this, number, message);
            } else {
                each.publish(this, number, message);
            }
        }
    }

    @Override
    public CompletionStage<QueueDemand> demand() {
        QueueHandle queue = handle;
        return queue == null ? CompletableFuture.failedFuture(new IllegalStateException("no queue")) : queue.demand();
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
        Unanswered publish = unanswered.get(number);
        if (publish == null) {
            return;
        }
        publish.isRefused |= !isConfirmed;
        if (--publish.left > 0) {
            return;
        }
        unanswered.remove(number);
        room.release(publish.kib);
        if (publish.isRefused) {
            listener().ended("a queue has refused a message: it is full, or has no leader");
        } else {
            listener().confirmed(number, false);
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
