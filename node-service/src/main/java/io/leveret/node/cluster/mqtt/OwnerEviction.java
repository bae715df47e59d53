package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.TaskOwner;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import io.leveret.node.runtime.NodeClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the connection that owns a client id. If its node stays silent, this ends the node's connection epoch, and with it all of its MQTT connections. Owned by the executor of the session queue.
 */
final class OwnerEviction {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerEviction.class);

    /** Two requests, because the first may have timed out while this node was paused. */
    private static final long MAX_SILENCE_NANOS = 2 * RequestSender.TIMEOUT_NANOS;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final MetadataStore store;
    private final NodeClock clock;
    private final RequestSender sender;
    private final CompactedQueue queue;
    private final SessionRecord record;
    private final CompletableFuture<Closure> result = new CompletableFuture<>();
    private long silentNanos;

    OwnerEviction(MqttContext context, RequestSender sender, CompactedQueue queue, SessionRecord record) {
        this.store = context.store();
        this.clock = context.clock();
        this.sender = sender;
        this.queue = queue;
        this.record = record;
    }

    /** Completes when the connection can no longer publish. */
    CompletionStage<Closure> start() {
        attempt();
        return result;
    }

    private void attempt() {
        String epoch = record.owner().epoch();
        TaskOwner holder = store.cluster().tasks().get(epoch);
        if (!queue.isServing()) {
            result.completeExceptionally(QueueUnavailableException.leaderChanged());
        } else if (holder == null) {
            store.whenPropagated()
                    .whenCompleteAsync(
                            (ignored, failure) -> {
                                if (failure == null) {
                                    result.complete(Closure.ofLostNode(record));
                                } else {
                                    retry();
                                }
                            },
                            queue.executor());
        } else if (silentNanos >= MAX_SILENCE_NANOS) {
            store.propose(new ClusterCommand.LeaveTask(epoch, holder.node(), holder.boot()))
                    .whenCompleteAsync(
                            (outcome, failure) -> {
                                if (failure == null && !outcome.isRefused()) {
                                    LOG.warn(
                                            "fenced the MQTT connections of node {}: it does not respond, and one of its clients has reconnected",
                                            holder.node());
                                }
                                retry();
                            },
                            queue.executor());
        } else {
            long sentAt = clock.nanoTime();
            sender.send(holder.node(), new MqttRequest.Evict(record.owner()), queue.executor())
                    .thenAccept(response -> onResponse(response, clock.nanoTime() - sentAt));
        }
    }

    private void onResponse(PeerResponse response, long elapsedNanos) {
        if (response instanceof PeerResponse.Success success) {
            result.complete(Closure.read(RecordReader.of(success.payload())));
            return;
        }
        // A refusal means that the connection is still closing.
        silentNanos = response instanceof PeerResponse.Refused
                ? 0
                : silentNanos + Math.min(elapsedNanos, RequestSender.TIMEOUT_NANOS) + RETRY_NANOS;
        retry();
    }

    private void retry() {
        queue.executor().schedule(this::attempt, RETRY_NANOS);
    }
}
