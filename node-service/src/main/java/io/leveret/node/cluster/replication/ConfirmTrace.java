package io.leveret.node.cluster.replication;

import io.leveret.model.control.MessageTrace;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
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
 * Follows the next message of a queue from its leader to its confirm. It looks at the end of each batch, which is also when
 * the leader acts on what it has heard. Owned by the queue's executor.
 */
final class ConfirmTrace {
    /** The longest wait for a message and its confirm together. Another node waits a little longer for the answer. */
    static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private record PendingStep(int node, String what, Supplier<MessageId> progress) {}

    private final LeaderCore core;
    private final ReplicaContext context;
    private final CompletableFuture<MessageTrace> result = new CompletableFuture<>();
    private final List<MessageTrace.Step> steps = new ArrayList<>();
    private final List<PendingStep> awaited = new ArrayList<>();
    private MessageId id = MessageId.ZERO;
    private long acceptedAt;

    ConfirmTrace(LeaderCore core, ReplicaContext context) {
        this.core = core;
        this.context = context;
    }

    CompletableFuture<MessageTrace> result() {
        return result;
    }

    /** The leader has accepted a message. Only the first counts. */
    void accepted(MessageId accepted, Message message) {
        if (!steps.isEmpty()) {
            return;
        }
        id = accepted;
        acceptedAt = context.clock.nanoTime();
        int self = context.self();
        boolean isStored = message.isPersistent() && core.state().isDurable();
        note(0L, self, "accepted " + message.body().length + " bytes, " + (isStored ? "persistent" : "transient"));
        if (isStored) {
            awaited.add(new PendingStep(self, "on disk", core.state()::durableEnd));
        }
        for (MirrorSession each : core.sessions()) {
            awaited.add(
                    isStored
                            ? new PendingStep(each.node(), "on disk", each::durable)
                            : new PendingStep(each.node(), "received", each::received));
        }
        awaited.add(new PendingStep(self, "committed", isStored ? core::durable : core::committed));
    }

    void look() {
        for (Iterator<PendingStep> left = awaited.iterator(); left.hasNext(); ) {
            PendingStep each = left.next();
            if (each.progress().get().compareTo(id) >= 0) {
                left.remove();
                note(TimeUnit.NANOSECONDS.toMicros(context.clock.nanoTime() - acceptedAt), each.node(), each.what());
                if (!left.hasNext()) {
                    end();
                    return;
                }
            }
        }
    }

    /** The message is committed, the time is over, or the leadership. */
    void end() {
        awaited.forEach(each -> note(null, each.node(), each.what()));
        awaited.clear();
        result.complete(new MessageTrace(List.copyOf(steps)));
    }

    private void note(@Nullable Long micros, int node, String what) {
        steps.add(new MessageTrace.Step(micros, String.valueOf(context.numbers().name(node)), what));
    }
}
