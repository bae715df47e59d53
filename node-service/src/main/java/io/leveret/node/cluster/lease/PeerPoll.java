package io.leveret.node.cluster.lease;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Sends one request to several nodes, and retries until enough of them have responded or the timeout expires. Owned by
 * one executor. At most one request is in flight per node.
 */
abstract class PeerPoll {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final SerialExecutor executor;
    private final Set<NodeName> inFlight = new HashSet<>();
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private Cancellable retryTimer = () -> {};

    PeerPoll(SerialExecutor executor) {
        this.executor = executor;
    }

    /** Returns the nodes that have not sent a usable response yet. */
    abstract Collection<NodeName> pendingNodes();

    /** Sends the request. The stage never fails, and completes on the executor. */
    abstract CompletionStage<PeerResponse> send(NodeName node);

    abstract void onResponse(NodeName node, ByteBuffer response);

    /** Whether enough responses have arrived. Checked after each response and before each retry. */
    abstract boolean isSatisfied();

    /** Starts polling. Completes on the executor, with true once the responses suffice or false on timeout. */
    final CompletionStage<Boolean> start(long timeoutNanos) {
        Cancellable timeout = executor.schedule(() -> result.complete(false), timeoutNanos);
        CompletionStage<Boolean> finished = result.thenApply(isSatisfied -> {
            timeout.cancel();
            retryTimer.cancel();
            return isSatisfied;
        });
        sendToPendingNodes();
        return finished;
    }

    private void sendToPendingNodes() {
        if (checkDone()) {
            return;
        }
        retryTimer = executor.schedule(this::sendToPendingNodes, RETRY_NANOS);
        for (NodeName node : pendingNodes()) {
            if (!result.isDone() && inFlight.add(node)) {
                send(node).thenAccept(outcome -> onCompleted(node, outcome));
            }
        }
    }

    private void onCompleted(NodeName node, PeerResponse outcome) {
        inFlight.remove(node);
        accept(node, outcome);
    }

    /** Processes the outcome of a request, which a subclass may also have sent by another route. */
    final void accept(NodeName node, PeerResponse outcome) {
        if (!result.isDone() && outcome instanceof PeerResponse.Success response) {
            onResponse(node, response.payload());
            checkDone();
        }
    }

    private boolean checkDone() {
        if (!result.isDone() && isSatisfied()) {
            result.complete(true);
        }
        return result.isDone();
    }
}
