package io.leveret.node.cluster.mqtt;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.MqttQueues;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedStore;
import io.leveret.node.broker.mqtt.SessionStore;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ConnectionEpochs;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's part of the MQTT store. Every node has one, because it may lead a vhost's queues without serving MQTT itself. It has no threads, and no timers before those queues exist. Thread-safe.
 */
public final class MqttService implements SessionStore, RetainedStore {
    private final MqttContext context;
    private final PublishBarrier barrier;
    private final PublishBarrier routingBarrier;
    private final StopBarrier stopBarrier;
    private final RetainedClient retained;
    private final LeaderDispatcher leaders;
    private final LocalSessions sessions;
    /** The epochs in the last metadata that the listener has seen. */
    private volatile Set<String> epochs = Set.of();

    /** Must be created before the first link opens. */
    public MqttService(MqttContext context, PeerTransport transport) {
        this.context = context;
        RequestSender sender = new RequestSender(context, transport, this::handle);
        barrier = new PublishBarrier(context, sender, null);
        routingBarrier = new PublishBarrier(context, sender, barrier);
        retained = new RetainedClient(context, sender, barrier, routingBarrier);
        leaders = new LeaderDispatcher(context, sender, barrier);
        stopBarrier = new StopBarrier(context, sender);
        sessions = new LocalSessions(context, sender, retained, stopBarrier);
        context.store().addListener(this::onMetadataChanged);
        watchAll(context.store().cluster());
    }

    private void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        Set<String> active = image.tasks().isEmpty() ? Set.of() : ConnectionEpochs.active(image);
        boolean mayFence = delta.isReload() || !active.containsAll(epochs);
        epochs = active;
        stopBarrier.onMetadataChanged(image);
        if (delta.isReload()) {
            watchAll(image);
        }
        for (ClusterDelta.PlacementChange change : delta.placements()) {
            mayFence |= (change.after() == null || change.after().lossyEpoch() != 0)
                    && QueueKind.of(change.queue()).isCompacted();
            watch(change.queue());
        }
        if (mayFence) {
            sessions.evictFenced();
        }
    }

    private void watchAll(ClusterImage image) {
        image.placements().keySet().forEach(this::watch);
    }

    private void watch(QueueName queue) {
        if (QueueKind.of(queue) == QueueKind.MQTT_SESSIONS) {
            leaders.watch(queue);
        }
    }

    private CompletionStage<ByteBuffer> handle(MqttRequest request) {
        if (request instanceof MqttRequest.Open open) {
            return leaders.onCoordinator(open.vhost(), coordinator -> coordinator.open(open))
                    .thenApply(result -> RequestSender.encode(result::write));
        } else if (request instanceof MqttRequest.Change change) {
            return leaders.onCoordinator(change.origin().vhost(), coordinator -> coordinator.change(change))
                    .thenApply(result -> RequestSender.encode(out -> out.putByte(result.ordinal())));
        } else if (request instanceof MqttRequest.Restore restore) {
            return leaders.onCoordinator(restore.vhost(), coordinator -> coordinator.restore(restore))
                    .thenApply(page -> RequestSender.encode(page::write));
        } else if (request instanceof MqttRequest.Close close) {
            return leaders.onCoordinator(close.vhost(), coordinator -> coordinator.close(close))
                    .thenApply(ignored -> ByteBuffer.allocate(0));
        } else if (request instanceof MqttRequest.Evict evict) {
            return sessions.evict(evict.owner()).thenApply(closure -> RequestSender.encode(closure::write));
        } else if (request instanceof MqttRequest.Read read) {
            return leaders.onQueue(MqttQueues.retained(read.vhost()), queue -> RetainedScanner.read(queue, read));
        } else if (request instanceof MqttRequest.ReadSnapshot read) {
            return leaders.onQueue(MqttQueues.retained(read.vhost()), queue -> RetainedScanner.read(queue, read));
        } else if (request instanceof MqttRequest.CloseSnapshot close) {
            return leaders.onQueue(MqttQueues.retained(close.vhost()), queue -> {
                queue.snapshots().close(close.snapshot());
                return CompletableFuture.completedFuture(ByteBuffer.allocate(0));
            });
        } else if (request instanceof MqttRequest.Stopping stopping) {
            return stopBarrier.onStopping(stopping).thenApply(ignored -> ByteBuffer.allocate(0));
        } else if (request instanceof MqttRequest.FlushRouting) {
            // The other barrier covers the wills, which it tracks until all their targets have responded.
            return routingBarrier.flush().thenCombine(barrier.flush(), (routed, stored) -> ByteBuffer.allocate(0));
        }
        return barrier.flush().thenApply(ignored -> ByteBuffer.allocate(0));
    }

    /** Completes when this node's stop cannot leave another node's QoS 2 publishes without their receipts. */
    public CompletionStage<?> prepareStop() {
        return context.storesSessions()
                        && !ConnectionEpochs.active(context.store().cluster()).isEmpty()
                ? stopBarrier.announce()
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public ClientSession open(Request request, SerialExecutor executor, Consumer<Eviction> onEvicted) {
        return sessions.open(request, executor, onEvicted);
    }

    @Override
    public CompletionStage<RetainedPage> list(
            VhostName vhost, String bindingKey, @Nullable String after, int maxCount) {
        return retained.read(
                new MqttRequest.Read(vhost, bindingKey, after, maxCount, MAX_PREVIEW_BYTES, RetainedClient.PAGE_BYTES),
                context.loops().next());
    }

    @Override
    public CompletionStage<Void> delete(VhostName vhost, String routingKey) {
        SerialExecutor executor = context.loops().next();
        Message tombstone = new Message("", routingKey, MessageProperties.NONE, new byte[0], true);
        // The read fails for a passive vhost, and tells a missing queue from stale definitions.
        return list(vhost, routingKey, null, 1)
                .thenComposeAsync(
                        page -> page.entries().isEmpty() && page.next() == null
                                ? CompletableFuture.completedFuture(true)
                                : retained.write(vhost, "", tombstone, executor),
                        executor)
                .thenAccept(isStored -> {
                    if (!isStored) {
                        throw RetainedClient.unavailable(MqttQueues.retained(vhost));
                    }
                });
    }
}
