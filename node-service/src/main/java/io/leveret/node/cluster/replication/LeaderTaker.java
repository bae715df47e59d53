package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.move.MessageTaker;
import io.leveret.node.broker.queue.core.QueueLeader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Takes messages from the local replica of a queue while it leads the given epoch. Thread-safe. */
public final class LeaderTaker implements MessageTaker {
    private final LocalLeader leader;

    /** @param replica null if this node has none */
    public LeaderTaker(@Nullable LocalReplica replica, long epoch) {
        this.leader = new LocalLeader(replica, epoch, "the leader of the queue has changed. Start the move again");
    }

    @Override
    public CompletionStage<@Nullable Set<MessageId>> take(List<MessageId> ids) {
        return leader.<@Nullable Set<MessageId>>call(
                leadership -> CompletableFuture.completedFuture(take(leadership.queue(), ids)));
    }

    private static @Nullable Set<MessageId> take(QueueLeader queue, List<MessageId> ids) {
        if (!queue.mayTake()) {
            return null;
        }
        Set<MessageId> taken = new HashSet<>();
        for (MessageId id : ids) {
            if (queue.take(id)) {
                taken.add(id);
            }
        }
        return taken;
    }

    @Override
    public CompletionStage<?> giveBack(List<MessageId> ids) {
        LocalReplica replica = leader.replica();
        if (replica == null || ids.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return CompletableFuture.runAsync(
                () -> replica.runInBatch(leader.epoch(), leadership -> ids.forEach(leadership.queue()::giveBack)),
                replica.executor());
    }
}
