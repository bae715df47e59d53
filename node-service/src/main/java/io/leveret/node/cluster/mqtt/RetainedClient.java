package io.leveret.node.cluster.mqtt;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.MqttQueues;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.ConfirmAggregator;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads and writes retained messages, wherever their leader is. Stages complete on the caller's executor. A read reserves its response in the {@link MessagePool}. Thread-safe.
 */
final class RetainedClient {
    /** More than the pool grants without a check, which would add up for thousands of subscribers. */
    static final int PAGE_BYTES = MessagePool.SMALL_BYTES + 1;

    static final RetainedPage EMPTY_PAGE = new RetainedPage(List.of(), null);

    private static final long READ_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final MqttContext context;
    private final RequestSender sender;
    private final PublishBarrier barrier;
    private final PublishBarrier routingBarrier;
    /** One per event loop, because the queue keeps replicated state for each publisher. */
    private final Map<SerialExecutor, ConfirmAggregator> publishers = new ConcurrentHashMap<>();

    RetainedClient(MqttContext context, RequestSender sender, PublishBarrier barrier, PublishBarrier routingBarrier) {
        this.context = context;
        this.sender = sender;
        this.barrier = barrier;
        this.routingBarrier = routingBarrier;
    }

    /** @param epoch the publisher's connection epoch, or empty for an operator */
    CompletionStage<Boolean> write(VhostName name, String epoch, Message message, SerialExecutor executor) {
        VirtualHost vhost = context.vhosts().find(name);
        QueueHandle queue = vhost == null ? null : vhost.findQueue(QueueKind.MQTT_RETAINED_NAME, "");
        if (vhost == null || queue == null) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Runnable onDone = barrier.track();
        Message stored = new Message(epoch, message.routingKey(), message.header(), message.body(), true);
        // The client's own publish path has applied all rules, so this copy needs none.
        publishers
                .computeIfAbsent(executor.loop(), loop -> context.vhosts().newPublisher(loop, false))
                .publish(
                        vhost.publishPath(PublishSource.NOTICE),
                        new RoutedMessage(stored, List.of(queue)),
                        false,
                        nackedBy -> {
                            onDone.run();
                            executor.run(() -> result.complete(nackedBy.isEmpty()));
                        });
        return result;
    }

    /** Registers a retained message that is being routed. Run the result once, when its queues have responded. */
    Runnable trackRouting() {
        return routingBarrier.track();
    }

    CompletionStage<Void> awaitStored() {
        return barrier.await();
    }

    CompletionStage<Void> awaitRouted() {
        return routingBarrier.await();
    }

    CompletionStage<RetainedPage> read(MqttRequest.Read request, SerialExecutor executor) {
        return read(request, RetainedCodec::readPage, EMPTY_PAGE, executor);
    }

    /** @param empty the result if the vhost has no retained queue */
    <T> CompletionStage<T> read(
            MqttRequest.PageRequest request, Function<RecordReader, T> decoder, T empty, SerialExecutor executor) {
        PendingRead<T> read = new PendingRead<>(request, decoder, empty, executor);
        executor.execute(read::reserve);
        return read.result;
    }

    /** Is not retried, because a snapshot also ends with its lease, or its leader. */
    void closeSnapshot(MqttRequest.CloseSnapshot request, SerialExecutor executor) {
        sender.sendToLeader(MqttQueues.retained(request.vhost()), request, executor);
    }

    long leaderEpoch(VhostName vhost) {
        QueuePlacement placement = context.store().cluster().placement(MqttQueues.retained(vhost));
        return placement == null ? 0 : placement.epoch();
    }

    private final class PendingRead<T> {
        final CompletableFuture<T> result = new CompletableFuture<>();
        private final Function<RecordReader, T> decoder;
        private final T empty;
        private final SerialExecutor executor;
        private final QueueName queue;
        private MqttRequest.PageRequest request;
        private long failures;
        private long firstFailureNanos;

        PendingRead(
                MqttRequest.PageRequest request, Function<RecordReader, T> decoder, T empty, SerialExecutor executor) {
            this.decoder = decoder;
            this.empty = empty;
            this.request = request;
            this.executor = executor;
            this.queue = MqttQueues.retained(request.vhost());
        }

        void reserve() {
            MessagePool.Share memory = context.pool().share(MessagePool.Use.JOBS);
            Runnable send = () -> sender.sendToLeader(queue, request, executor)
                    .thenAccept(this::onResponse)
                    .whenComplete((ignored, failure) -> {
                        memory.close();
                        if (failure != null) {
                            result.completeExceptionally(failure);
                        }
                    });
            if (memory.claim(request.maxBytes(), () -> executor.execute(send))) {
                send.run();
            }
        }

        private void onResponse(PeerResponse response) {
            if (!(response instanceof PeerResponse.Success success)) {
                onFailure();
                return;
            }
            RecordReader in = RecordReader.of(success.payload());
            int requiredBytes = in.getInt();
            if (requiredBytes == 0) {
                result.complete(decoder.apply(in));
            } else {
                request = request.withMaxBytes(requiredBytes);
                executor.execute(this::reserve);
            }
        }

        private void onFailure() {
            long now = context.clock().nanoTime();
            firstFailureNanos = failures == 0 ? now : firstFailureNanos;
            DefinitionsImage image = context.store().currentImage();
            if (image != null && image.queue(queue) == null) {
                result.complete(empty);
            } else if (image != null && image.role(queue.vhost()) == VhostReplicationState.Role.PASSIVE) {
                result.completeExceptionally(new BrokerException(
                        BrokerException.Kind.PRECONDITION_FAILED, VhostReplicationState.passiveMessage(queue.vhost())));
            } else if (now - firstFailureNanos > READ_TIMEOUT_NANOS) {
                result.completeExceptionally(unavailable(queue));
            } else {
                executor.schedule(this::reserve, RequestSender.BACKOFF_NANOS.delay(failures++));
            }
        }
    }

    static BrokerException unavailable(QueueName queue) {
        return new BrokerException(
                BrokerException.Kind.INTERNAL_ERROR,
                "queue " + queue + " has no available leader. Check its nodes, and try again");
    }
}
