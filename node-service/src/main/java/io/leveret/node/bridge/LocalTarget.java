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
import io.leveret.node.broker.vhost.ConfirmAggregator.Refusal;
import io.leveret.node.broker.vhost.Firehose;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.StaleDefinitionsException;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.runtime.MessagePool;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A bridge target that publishes to an exchange or queue in this cluster. */
final class LocalTarget implements Target {
    private static final long ALARM_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LocalBroker broker;
    private final BridgePlan plan;
    private final BrokerAddress address;
    private final ConfirmAggregator confirms;
    /** Memory for in-flight publishes. Needed without confirms, where the source frees a message's memory early. */
    private final MessagePool.Share inFlightMemory;

    private final AtomicInteger inFlightCount = new AtomicInteger();
    private volatile int lastMessageBytes = 1;

    private @Nullable PublishPath path;
    private @Nullable Listener listener;
    private volatile @Nullable QueueHandle handle;
    private volatile boolean isBlocked;
    private volatile boolean isClosed;
    /** The refused messages, by tag. */
    private final Map<Long, Retry> pendingRetries = new ConcurrentHashMap<>();

    /** A message with the queues that have refused it, and those that have it and must not get it again. */
    private record Retry(RoutedMessage refused, Set<QueueHandle> confirmedBy) {}

    LocalTarget(LocalBroker broker, MessagePool memory, BridgePlan plan, BrokerAddress address) {
        this.broker = broker;
        this.plan = plan;
        this.address = address;
        this.inFlightMemory = memory.share(MessagePool.Use.BRIDGES);
        // With confirms, the source redelivers unacked messages after a reconnect, so they need no resending here.
        this.confirms = broker.vhosts().newPublisher(broker.executor(), plan.ackMode() == AckMode.ON_CONFIRM);
    }

    @Override
    public void open(Listener targetListener) throws BridgeException {
        listener = targetListener;
        VirtualHost targetVhost = broker.vhost(address.localVhost());
        Creator targetUser = plan.targetUser();
        PermissionChecker checker = broker.checkerFor(targetUser);
        Firehose.TraceContext trace = new Firehose.TraceContext(
                plan.displayName(),
                0,
                targetUser == null ? "none" : targetUser.name().value());
        path = targetVhost.publishPath(publishSource(), checker, () -> trace);
        Topology topology = new LocalTopology(targetVhost, checker, "");
        plan.targetDeclarations().declare(topology);
        String queue = plan.target().queue();
        String exchange = plan.target().exchange();
        if (queue != null) {
            if (QueueKind.of(queue).isInternal()) {
                throw new BridgeException("queue '" + queue + "' is internal: only the broker publishes to it");
            }
            topology.declareIfMissing(
                    new SourceSpec.Queue(queue, true, false, plan.target().queueArguments()));
            handle = LocalBroker.await(targetVhost.openQueue(queue, ""));
        } else if (exchange != null && !exchange.isEmpty()) {
            LocalBroker.await(targetVhost.declareExchangePassive(exchange));
        }
        blockIfAlarmed();
    }

    private PublishSource publishSource() {
        if (plan.target().keepsOrigin()) {
            return PublishSource.QUEUE_LINK;
        }
        return plan.source().spec() instanceof SourceSpec.Queue source && source.isStandby()
                ? PublishSource.STANDBY
                : PublishSource.BRIDGE;
    }

    private Listener listener() {
        return Objects.requireNonNull(listener, "not open");
    }

    private PublishPath path() {
        return Objects.requireNonNull(path, "not open");
    }

    private void blockIfAlarmed() {
        if (!isBlocked && path().blockedReason() != null) {
            isBlocked = true;
            listener().onBlockedChanged(true);
            broker.executor().schedule(this::pollAlarm, ALARM_CHECK_NANOS);
        }
    }

    @Override
    public void publish(long tag, Message message, boolean isPossibleDuplicate) {
        blockIfAlarmed();
        Retry retry = pendingRetries.remove(tag);
        RoutedMessage routed;
        try {
            routed = retry == null ? route(tag, message) : reroute(tag, message, retry);
        } catch (AccessRefusedException | BridgeException e) {
            listener().onFailure(String.valueOf(e.getMessage()));
            return;
        } catch (BrokerException e) {
            if (plan.targetDeclarations().steps().isEmpty()) {
                listener().onRefused(List.of(tag), String.valueOf(e.getMessage()), true);
            } else {
                // Fail the bridge, because reconnecting runs its declarations again and creates the missing objects.
                listener().onFailure(String.valueOf(e.getMessage()));
            }
            return;
        }
        Set<QueueHandle> confirmedBy = retry == null ? Set.of() : retry.confirmedBy;
        if (plan.target().queue() == null
                ? routed.destinationCount() == 0 && confirmedBy.isEmpty()
                : routed.queues().isEmpty()) {
            listener().onUnroutable();
        }
        int bytes = plan.ackMode() == AckMode.ON_CONFIRM ? 0 : message.memoryBytes();
        if (bytes > 0) {
            lastMessageBytes = bytes;
            inFlightCount.incrementAndGet();
            inFlightMemory.forceAcquire(bytes);
        }
        broker.executor()
                .execute(() -> confirms.publish(path(), routed, isPossibleDuplicate, refusing -> {
                    if (bytes > 0) {
                        inFlightMemory.release(bytes);
                        if (inFlightCount.decrementAndGet() == 0) {
                            listener().onWritable();
                        }
                    }
                    onPublishCompleted(tag, routed, refusing, confirmedBy);
                }));
    }

    /** Always allows one message in flight, because the source has already reserved memory for that message. */
    @Override
    public boolean isWritable() {
        return inFlightCount.get() == 0 || inFlightMemory.fits(lastMessageBytes);
    }

    @Override
    public boolean hasUnsent() {
        return false;
    }

    private RoutedMessage route(long tag, Message message) throws BridgeException {
        QueueHandle queue = plan.target().keepsOrigin() ? handle : null;
        RoutedMessage routed = admit(message, queue);
        return routed.destinationCount() == 0 && listener().refreshDefinitionsFor(tag) ? admit(message, queue) : routed;
    }

    /** Routes a retry again if one of its queues was deleted, as it may have been redeclared. */
    private RoutedMessage reroute(long tag, Message message, Retry retry) throws BridgeException {
        if (retry.refused.queues().stream().noneMatch(QueueHandle::isDeleted)) {
            return retry.refused;
        }
        RoutedMessage routed = route(tag, message);
        return new RoutedMessage(
                routed.message(),
                routed.queues().stream()
                        .filter(queue -> !retry.confirmedBy.contains(queue))
                        .toList());
    }

    /** Routes a message. Blocks the bridge's thread while this node's copy of the cluster metadata may be stale. */
    private RoutedMessage admit(Message message, @Nullable QueueHandle queue) throws BridgeException {
        while (true) {
            try {
                return queue == null ? path().admit(message) : path().admit(message, queue);
            } catch (StaleDefinitionsException e) {
                LocalBroker.await(path().whenCurrent());
            }
        }
    }

    @Override
    public CompletionStage<QueueDemand> queryDemand(Runnable onNoConsumers) {
        QueueHandle queue = handle;
        if (queue == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("no queue"));
        }
        // Counting the messages restarts the expiry, like the passive declaration with which a remote target is polled.
        return queue.demand(onNoConsumers)
                .thenCompose(demand -> demand.consumers() == 0 && plan.keepsTargetAlive()
                        ? queue.counts().handle((counts, error) -> demand)
                        : CompletableFuture.completedFuture(demand));
    }

    /** Polls on the event loop until the alarm clears. */
    private void pollAlarm() {
        if (isClosed) {
            return;
        }
        if (path().blockedReason() != null) {
            broker.executor().schedule(this::pollAlarm, ALARM_CHECK_NANOS);
        } else {
            isBlocked = false;
            listener().onBlockedChanged(false);
        }
    }

    private void onPublishCompleted(
            long tag, RoutedMessage routed, List<Refusal> refusing, Set<QueueHandle> confirmedEarlier) {
        String targetQueue = plan.target().queue();
        // Without confirms nothing is retried, so a deleted queue behind an exchange is like a missing binding.
        List<Refusal> refusals = plan.ackMode() == AckMode.ON_CONFIRM || refusing.isEmpty()
                ? refusing
                : refusing.stream().filter(each -> !each.queue().isDeleted()).toList();
        if (targetQueue != null
                && !routed.queues().isEmpty()
                && routed.queues().get(0).isDeleted()) {
            listener().onFailure("destination queue '" + targetQueue + "' no longer exists");
        } else if (!refusals.isEmpty()) {
            List<QueueHandle> failed = refusals.stream().map(Refusal::queue).toList();
            Set<QueueHandle> confirmedBy = new HashSet<>(confirmedEarlier);
            confirmedBy.addAll(routed.queues());
            failed.forEach(confirmedBy::remove);
            pendingRetries.put(tag, new Retry(new RoutedMessage(routed.message(), failed), confirmedBy));
            listener().onRefused(List.of(tag), refusals.get(0).describe(), true);
        } else {
            listener().onConfirmed(List.of(tag));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        broker.executor().execute(confirms::close);
    }
}
