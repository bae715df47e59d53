package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.move.MessageTaker;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.cluster.replication.leader.Leadership;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Takes messages from the local replica of a queue while it leads the given epoch. Thread-safe. */
public final class LeaderTaker implements MessageTaker {
    private final @Nullable LocalReplica replica;
    private final long epoch;

    /** @param replica null if this node has none */
    public LeaderTaker(@Nullable LocalReplica replica, long epoch) {
        this.replica = replica;
        this.epoch = epoch;
    }

    @Override
    public CompletionStage<@Nullable Set<MessageId>> take(List<MessageId> ids) {
        LocalReplica local = replica;
        return local == null
                ? CompletableFuture.failedFuture(leaderChanged())
                : CompletableFuture.<@Nullable Set<MessageId>>supplyAsync(() -> take(local, ids), local.executor());
    }

    private @Nullable Set<MessageId> take(LocalReplica local, List<MessageId> ids) {
        Leadership leadership = local.leadership(epoch);
        if (leadership == null) {
            throw leaderChanged();
        }
        QueueLeader queue = leadership.queue();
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
        LocalReplica local = replica;
        if (local == null || ids.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return CompletableFuture.runAsync(
                () -> {
                    Leadership leadership = local.leadership(epoch);
                    if (leadership != null) {
                        leadership.runInBatch(() -> ids.forEach(leadership.queue()::giveBack));
                    }
                },
                local.executor());
    }

    private static QueueUnavailableException leaderChanged() {
        return new QueueUnavailableException("the leader of the queue has changed. Start the move again");
    }
}
