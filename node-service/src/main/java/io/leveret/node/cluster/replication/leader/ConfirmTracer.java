package io.leveret.node.cluster.replication.leader;

import io.leveret.model.control.MessageTrace;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Traces the next message of a queue from its acceptance by the leader to its confirm. Progress is checked at the end
 * of each event loop batch, which is also when the leader processes acks. Owned by the queue's executor.
 */
public final class ConfirmTracer {
    /** Total time allowed for a message to arrive and be confirmed. A remote caller waits slightly longer. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record PendingStep(int node, String description, Supplier<MessageId> progress) {}

    private final LeaderCore core;
    private final ReplicaContext context;
    private final SerialExecutor executor;
    private final List<MessageTrace.Step> steps = new ArrayList<>();
    private final List<PendingStep> pending = new ArrayList<>();
    private MessageId tracedId = MessageId.ZERO;
    private long acceptedAt;
    /** The result of the current trace, or null if there is none. */
    private @Nullable CompletableFuture<MessageTrace> result;

    ConfirmTracer(ReplicaComponents replica, LeaderCore core) {
        this.core = core;
        this.context = replica.context();
        this.executor = replica.executor();
    }

    /** Starts a trace. Concurrent callers share the same one. */
    public CompletionStage<MessageTrace> traceNext() {
        if (result == null) {
            Cancellable timeout = executor.schedule(this::finish, TIMEOUT_NANOS);
            result = new CompletableFuture<>();
            result.thenRun(timeout::cancel);
        }
        return result;
    }

    /** Called when the leader accepts a message. Only the first message is traced. */
    void onAccepted(MessageId messageId, Message message) {
        if (result == null || !steps.isEmpty()) {
            return;
        }
        tracedId = messageId;
        acceptedAt = context.clock.nanoTime();
        int self = context.localNodeNumber();
        boolean needsFsync = message.isPersistent() && core.state().isDurable();
        int size = message.body().length;
        addStep(
                0L,
                self,
                "accepted " + size + (size == 1 ? " byte, " : " bytes, ") + (needsFsync ? "persistent" : "transient"));
        if (needsFsync) {
            pending.add(new PendingStep(self, "on disk", core.state()::durableEnd));
        }
        for (MirrorSession session : core.sessions()) {
            pending.add(
                    needsFsync
                            ? new PendingStep(session.node(), "on disk", session::durable)
                            : new PendingStep(session.node(), "received", session::received));
        }
        pending.add(new PendingStep(self, "committed", needsFsync ? core::durable : core::committed));
    }

    void checkProgress() {
        for (Iterator<PendingStep> iterator = pending.iterator(); iterator.hasNext(); ) {
            PendingStep step = iterator.next();
            if (step.progress().get().compareTo(tracedId) >= 0) {
                iterator.remove();
                addStep(
                        TimeUnit.NANOSECONDS.toMicros(context.clock.nanoTime() - acceptedAt),
                        step.node(),
                        step.description());
                if (!iterator.hasNext()) {
                    finish();
                    return;
                }
            }
        }
    }

    /** Completes the trace when the message is committed, the timeout expires or the leadership ends. */
    void finish() {
        pending.forEach(step -> addStep(null, step.node(), step.description()));
        pending.clear();
        MessageTrace trace = new MessageTrace(List.copyOf(steps));
        steps.clear();
        if (result != null) {
            result.complete(trace);
            result = null;
        }
    }

    private void addStep(@Nullable Long micros, int node, String description) {
        steps.add(new MessageTrace.Step(
                micros, String.valueOf(context.nodeNumbers().name(node)), description));
    }
}
