package io.leveret.node.cluster.mqtt;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps QoS 2 exactly once when planned stops end the majority. A publish that is in its queues, but has no stored
 * receipt by then, would be resent as a new one. So a stopping node notifies the others. If no majority will remain,
 * each holds back further publishes, and responds when it has stored the receipts of the earlier ones. Thread-safe.
 */
final class StopBarrier {
    private final MqttContext context;
    private final RequestSender sender;
    private final PublishBarrier receipts;
    /** The boot of each node that has announced its stop, and is still live. Guarded by this. */
    private final Map<NodeName, Long> stopping = new HashMap<>();

    private volatile @Nullable CompletableFuture<Void> hold;

    StopBarrier(MqttContext context, RequestSender sender) {
        this.context = context;
        this.sender = sender;
        this.receipts = new PublishBarrier(context, sender, null);
    }

    /** Notifies the other nodes that this one stops. Fails if one of them has not confirmed in time. */
    CompletionStage<?> announce() {
        ClusterImage image = context.store().cluster();
        NodeName self = context.store().localNode();
        MqttRequest request = new MqttRequest.Stopping(self, context.store().boot());
        SerialExecutor executor = context.loops().next();
        return CompletableFuture.allOf(image.nodes().keySet().stream()
                .filter(node -> image.isLive(node) && !node.equals(self))
                .map(node -> sender.send(node, request, executor)
                        .thenAccept(response -> {
                            if (response instanceof PeerResponse.Unknown) {
                                throw new IllegalStateException("no response from " + node);
                            }
                        })
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    synchronized CompletionStage<?> onStopping(MqttRequest.Stopping request) {
        stopping.put(request.node(), request.boot());
        if (keepsMajority(context.store().cluster())) {
            return CompletableFuture.completedFuture(null);
        } else if (hold == null) {
            hold = new CompletableFuture<>();
        }
        return receipts.flush();
    }

    synchronized void onMetadataChanged(ClusterImage image) {
        CompletableFuture<Void> current = hold;
        if (current != null && keepsMajority(image)) {
            hold = null;
            current.complete(null);
        }
    }

    private boolean keepsMajority(ClusterImage image) {
        stopping.entrySet().removeIf(entry -> {
            ClusterNode node = image.node(entry.getKey());
            return node == null || node.boot() != entry.getValue() || !image.isLive(node.name());
        });
        long liveCount = image.nodes().keySet().stream().filter(image::isLive).count();
        return liveCount - stopping.size() >= Majority.of(image.nodes().size());
    }

    /** Returns null if a publish may be routed in this task, and otherwise a stage that completes when it may. */
    @Nullable
    CompletionStage<Void> hold() {
        return hold;
    }

    Runnable track() {
        return receipts.track();
    }
}
