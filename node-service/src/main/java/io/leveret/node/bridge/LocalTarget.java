package io.leveret.node.bridge;

import io.leveret.model.definition.Creator;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.ConfirmAggregator;
import io.leveret.node.broker.vhost.Firehose;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.StaleDefinitionsException;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.MessagePool;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** An exchange or a queue of this cluster as the target of a bridge. */
final class LocalTarget implements Target {
    private static final long ALARM_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LocalBroker broker;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private final ConfirmAggregator confirms;
    /** Without confirms a message has left its source, and its share, before the queues answer. */
    private final MessagePool.Share unanswered;

    private final AtomicInteger underWay = new AtomicInteger();
    private volatile int lastBytes = 1;

    private @Nullable PublishPath path;
    private @Nullable Listener listener;
    private volatile @Nullable QueueHandle handle;
    private volatile boolean isBlocked;
    private volatile boolean isClosed;
    /** The queues that have refused a message, by its tag. A retry goes only to these. */
    private final Map<Long, RoutedMessage> refused = new ConcurrentHashMap<>();

    LocalTarget(LocalBroker broker, MessagePool memory, BridgePlan plan, BrokerAddress address) {
        this.broker = broker;
        this.plan = plan;
        this.address = address;
        this.unanswered = memory.share(MessagePool.Use.BRIDGES);
        // The source delivers again what is not acknowledged, to the next run of this bridge.
        this.confirms = broker.vhosts().confirms(broker.executor(), plan.ackMode() == AckMode.ON_CONFIRM);
    }

    @Override
    public void open(Listener hears) throws BridgeException {
        listener = hears;
        VirtualHost found = broker.vhost(address.localVhost());
        Creator writer = plan.writer();
        PermissionChecker rights = broker.rights(writer);
        Firehose.TraceContext tap = new Firehose.TraceContext(
                plan.shown(), 0, writer == null ? "none" : writer.name().value());
        path = found.path(wayIn(), rights, () -> tap);
        Topology topology = new LocalTopology(found, rights, "");
        plan.atTarget().declare(topology);
        String queue = plan.to().queue();
        String exchange = plan.to().exchange();
        if (queue != null) {
            if (QueueKind.of(queue).isInternal()) {
                throw new BridgeException("queue '" + queue + "' is internal: only the broker publishes to it");
            }
            topology.declareIfMissing(
                    new SourceSpec.Queue(queue, true, false, plan.to().queueArguments()));
            handle = LocalBroker.await(found.openQueue(queue, ""));
        } else if (exchange != null && !exchange.isEmpty()) {
            LocalBroker.await(found.inspectExchange(exchange));
        }
        noticeAlarm();
    }

    private PublishSource wayIn() {
        if (plan.to().isKeepingOrigin()) {
            return PublishSource.QUEUE_LINK;
        }
        return plan.from().place() instanceof SourceSpec.Queue source && source.isOfCopies()
                ? PublishSource.STANDBY
                : PublishSource.BRIDGE;
    }

    private Listener listener() {
        return Objects.requireNonNull(listener, "not open");
    }

    private PublishPath path() {
        return Objects.requireNonNull(path, "not open");
    }

    private void noticeAlarm() {
        if (!isBlocked && path().blockedBy() != null) {
            isBlocked = true;
            listener().blocked(true);
            broker.executor().schedule(this::checkAlarm, ALARM_CHECK_NANOS);
        }
    }

    @Override
    public void publish(long tag, Message message, boolean isRepeated) {
        noticeAlarm();
        RoutedMessage again = refused.remove(tag);
        RoutedMessage routed;
        try {
            // A queue may have been deleted to be declared with more room.
            routed = again != null && again.queues().stream().noneMatch(QueueHandle::isDeleted)
                    ? again
                    : destinations(tag, message);
        } catch (AccessRefusedException | BridgeException e) {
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
        if (plan.to().queue() == null
                ? routed.receivers() == 0
                : routed.queues().isEmpty()) {
            listener().unroutable();
        }
        int bytes = plan.ackMode() == AckMode.ON_CONFIRM ? 0 : message.memoryBytes();
        if (bytes > 0) {
            lastBytes = bytes;
            underWay.incrementAndGet();
            unanswered.take(bytes);
        }
        broker.executor()
                .execute(() -> confirms.publish(path(), routed, isRepeated, refusing -> {
                    if (bytes > 0) {
                        unanswered.release(bytes);
                        if (underWay.decrementAndGet() == 0) {
                            listener().sent();
                        }
                    }
                    answered(tag, routed, refusing, again != null);
                }));
    }

    /** One message may always go: its source has drawn its memory. */
    @Override
    public boolean isWritable() {
        return underWay.get() == 0 || unanswered.fits(lastBytes);
    }

    @Override
    public boolean hasUnsent() {
        return false;
    }

    private RoutedMessage destinations(long tag, Message message) throws BridgeException {
        QueueHandle only = plan.to().isKeepingOrigin() ? handle : null;
        RoutedMessage routed = admit(message, only);
        return routed.receivers() == 0 && listener().hasNewDefinitions(tag) ? admit(message, only) : routed;
    }

    /** Blocks the bridge's thread while this node's definitions may be stale. */
    private RoutedMessage admit(Message message, @Nullable QueueHandle only) throws BridgeException {
        while (true) {
            try {
                return only == null ? path().admit(message) : path().admit(message, only);
            } catch (StaleDefinitionsException e) {
                LocalBroker.await(path().whenCurrent());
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
        if (path().blockedBy() != null) {
            broker.executor().schedule(this::checkAlarm, ALARM_CHECK_NANOS);
        } else {
            isBlocked = false;
            listener().blocked(false);
        }
    }

    private void answered(long tag, RoutedMessage routed, List<QueueHandle> refusing, boolean isRetry) {
        String only = plan.to().queue();
        // A deleted queue confirms what it drops. A held message is then routed again, like those behind it.
        List<QueueHandle> failed = isRetry && only == null
                ? routed.queues().stream()
                        .filter(each -> each.isDeleted() || refusing.contains(each))
                        .toList()
                : refusing;
        if (!failed.isEmpty()) {
            refused.put(tag, new RoutedMessage(routed.message(), failed));
            String queue = failed.get(0).name().value();
            listener().refused(List.of(tag), "queue '" + queue + "' is full, or has no leader", true);
        } else if (only != null
                && !routed.queues().isEmpty()
                && routed.queues().get(0).isDeleted()) {
            listener().ended("destination queue '" + only + "' no longer exists");
        } else {
            listener().confirmed(List.of(tag));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        broker.executor().execute(confirms::close);
    }
}
