package io.leveret.node.cluster.replication.leader;

import io.leveret.model.control.MessageTrace;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Traces the next message of a queue from its acceptance by the leader to its confirm. Progress is checked at the end
 * of each event loop batch, which is also when the leader processes acks. Owned by the queue's executor.
 */
final class ConfirmTrace {
    /** Total time allowed for a message to arrive and be confirmed. A remote caller waits slightly longer. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record PendingStep(int node, String description, Supplier<MessageId> progress) {}

    private final LeaderCore core;
    private final ReplicaContext context;
    private final CompletableFuture<MessageTrace> result = new CompletableFuture<>();
    private final List<MessageTrace.Step> steps = new ArrayList<>();
    private final List<PendingStep> pending = new ArrayList<>();
    private MessageId tracedId = MessageId.ZERO;
    private long acceptedAt;

    ConfirmTrace(LeaderCore core, ReplicaContext context) {
        this.core = core;
        this.context = context;
    }

    CompletableFuture<MessageTrace> result() {
        return result;
    }

    /** Called when the leader accepts a message. Only the first message is traced. */
    void onAccepted(MessageId messageId, Message message) {
        if (!steps.isEmpty()) {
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
        result.complete(new MessageTrace(List.copyOf(steps)));
    }

    private void addStep(@Nullable Long micros, int node, String description) {
        steps.add(new MessageTrace.Step(
                micros, String.valueOf(context.nodeNumbers().name(node)), description));
    }
}
