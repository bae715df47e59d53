package io.leveret.node.cluster.mqtt;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the retained publishes that any node has routed. One barrier waits until they are stored, or a new
 * subscriber could miss one that was routed before its binding. Another waits until their subscribers' queues have
 * them, or one that it has read could follow as a live message. A node that does not respond is skipped: it has not
 * acknowledged those messages, and waiting for it would stop all subscriptions.
 *
 * <p>One round of requests is in flight at a time, and all later callers share the next. Thread-safe.
 */
final class PublishBarrier {
    private final MqttContext context;
    private final RequestSender sender;
    /** Null for the first barrier. */
    private final @Nullable PublishBarrier preceding;

    private final SerialExecutor executor;

    /** Guarded by this. */
    private Generation generation = new Generation();

    private CompletableFuture<?> earlierGenerations = CompletableFuture.completedFuture(null);
    private @Nullable CompletableFuture<Void> nextRound;
    private boolean isInRound;
    /** The nodes that have not responded in the last round. */
    private Set<NodeName> silentNodes = Set.of();

    /** The publishes between two flushes. Its count includes one for being the current generation. */
    private static final class Generation implements Runnable {
        final AtomicInteger pending = new AtomicInteger(1);
        final CompletableFuture<Void> done = new CompletableFuture<>();

        @Override
        public void run() {
            if (pending.decrementAndGet() == 0) {
                done.complete(null);
            }
        }
    }

    /** @param preceding the barrier for storing, if this is the one for routing. Its silent nodes are skipped */
    PublishBarrier(MqttContext context, RequestSender sender, @Nullable PublishBarrier preceding) {
        this.preceding = preceding;
        this.context = context;
        this.sender = sender;
        this.executor = context.loops().all().get(0);
    }

    /** Registers a local publish. Run the result once, when it is stored or refused. */
    synchronized Runnable track() {
        generation.pending.incrementAndGet();
        return generation;
    }

    /** Waits for the local publishes. It visits each event loop first, since one may be between routing and tracking. */
    CompletionStage<?> flush() {
        return CompletableFuture.allOf(context.loops().all().stream()
                        .map(loop -> CompletableFuture.runAsync(() -> {}, loop))
                        .toArray(CompletableFuture[]::new))
                .thenCompose(ignored -> seal());
    }

    private synchronized CompletableFuture<?> seal() {
        generation.run();
        CompletableFuture<Void> done = generation.done;
        if (preceding != null && !done.isDone()) {
            // Its requester has given up by then, and one stalled queue must not delay every later subscription.
            executor.execute(() -> executor.schedule(() -> done.complete(null), RequestSender.TIMEOUT_NANOS));
        }
        earlierGenerations = CompletableFuture.allOf(earlierGenerations, done);
        generation = new Generation();
        return earlierGenerations;
    }

    CompletionStage<Void> await() {
        return CompletableFuture.completedFuture(null)
                .thenComposeAsync(
                        ignored -> {
                            CompletableFuture<Void> round =
                                    Objects.requireNonNullElseGet(nextRound, CompletableFuture::new);
                            nextRound = round;
                            startRound();
                            return round;
                        },
                        executor);
    }

    private void startRound() {
        CompletableFuture<Void> round = nextRound;
        if (isInRound || round == null) {
            return;
        }
        isInRound = true;
        nextRound = null;
        MqttRequest request = preceding == null ? new MqttRequest.Flush() : new MqttRequest.FlushRouting();
        Set<NodeName> skipped = preceding == null ? Set.of() : preceding.silentNodes;
        Set<NodeName> silent = new HashSet<>();
        CompletableFuture.allOf(context.store().cluster().nodes().values().stream()
                        .filter(ClusterNode::canHoldQueues)
                        .map(ClusterNode::name)
                        .filter(node -> !skipped.contains(node))
                        .map(node -> sender.send(node, request, executor)
                                .thenAccept(response -> {
                                    if (!(response instanceof PeerResponse.Success)) {
                                        silent.add(node);
                                    }
                                })
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenRun(() -> {
                    silentNodes = silent;
                    isInRound = false;
                    round.complete(null);
                    startRound();
                });
    }
}
