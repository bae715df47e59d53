package io.leveret.node.coordination;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.LogPoint;
import io.leveret.node.cluster.peer.PeerAnswer;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the other nodes have applied a change of metadata. Then a client that was told of the change finds it on
 * every node. Otherwise a publish to a new queue through another node could have no route, and would be dropped and
 * confirmed.
 *
 * <p>One round of requests at a time serves all callers that came before it began. A node that is up may serve clients
 * before its link is, for example just after a restart. So a round waits for each node until it answers or is recorded
 * as down, for {@link #ANSWER_NANOS_MAX} at most. Owned by one executor. Bound: one entry per caller.
 */
public final class MetadataBarrier {
    static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Supplier<List<NodeName>> others;
    private final Supplier<LogPoint> lastApplied;
    private final SerialExecutor executor;
    private final PeerRequests requests;
    private List<CompletableFuture<@Nullable Void>> waiting = new ArrayList<>();
    private boolean isAsking;

    /**
     * @param others returns the other nodes that serve clients
     * @param applied returns the last entry that this node has applied
     * @param reach returns a stage that completes when this node has applied an entry; any thread
     */
    public MetadataBarrier(
            Supplier<List<NodeName>> others,
            Supplier<LogPoint> applied,
            Function<LogPoint, CompletionStage<?>> reach,
            PeerTransport transport,
            SerialExecutor executor) {
        this.others = others;
        this.lastApplied = applied;
        this.executor = executor;
        this.requests = PeerRequests.register(
                transport,
                PeerServiceId.METADATA_APPLIED,
                executor,
                (asker, question) -> reach.apply(LogPoint.read(question)).thenApply(reached -> ByteBuffer.allocate(0)));
    }

    /** Any thread. The stage never fails. */
    public CompletionStage<@Nullable Void> appliedByAll() {
        CompletableFuture<@Nullable Void> applied = new CompletableFuture<>();
        executor.run(() -> {
            waiting.add(applied);
            ask();
        });
        return applied;
    }

    private void ask() {
        if (isAsking || waiting.isEmpty()) {
            return;
        }
        isAsking = true;
        List<CompletableFuture<@Nullable Void>> served = waiting;
        waiting = new ArrayList<>();
        LogPoint point = lastApplied.get();
        CompletableFuture<?>[] answers =
                others.get().stream().map(each -> appliedBy(each, point)).toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(answers).thenRun(() -> {
            isAsking = false;
            served.forEach(each -> each.complete(null));
            ask();
        });
    }

    private CompletableFuture<@Nullable Void> appliedBy(NodeName node, LogPoint point) {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        Cancellable deadline = executor.schedule(() -> done.complete(null), ANSWER_NANOS_MAX);
        done.thenRun(deadline::cancel);
        askUntil(done, node, point);
        return done;
    }

    private void askUntil(CompletableFuture<@Nullable Void> done, NodeName node, LogPoint point) {
        if (done.isDone() || !others.get().contains(node)) {
            done.complete(null);
            return;
        }
        requests.ask(node, point.bytes(), ANSWER_NANOS_MAX).thenAccept(answer -> {
            if (answer instanceof PeerAnswer.Answered || answer instanceof PeerAnswer.Refused) {
                done.complete(null);
            } else {
                executor.schedule(() -> askUntil(done, node, point), RETRY_NANOS);
            }
        });
    }
}
