package io.leveret.node.cluster.replication;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.runtime.IsolatingExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The parts of one local replica that stay the same while it leads and while it mirrors. After a fault it gets another
 * state.
 *
 * @param incarnation names this life of the queue: a queue that is deleted and declared again gets another one
 * @param generation tells this replica from former ones of the same queue on this node
 * @param batchEnd lets the replica finish the current batch: commit, answer and send
 */
record ReplicaComponents(
        QueueName name,
        long incarnation,
        long generation,
        boolean isAutoDelete,
        ReplicaContext context,
        IsolatingExecutor executor,
        ReplicaState state,
        ReplicaDisk disk,
        ReplicaLinks links,
        ReplicaPeers peers,
        EndOfBatchTask batchEnd) {

    /** The parts with another state, which was read back from the journal. */
    ReplicaComponents with(ReplicaState other, ReplicaDisk itsDisk) {
        return new ReplicaComponents(
                name, incarnation, generation, isAutoDelete, context, executor, other, itsDisk, links, peers, batchEnd);
    }

    /** Like {@link ReplicaDisk#readCopies}, but waits for {@link DeliveryMemory}, and holds it until the stage has completed. */
    CompletionStage<List<MessageCopy>> readReserved(List<LiveMessage> wanted) {
        CompletableFuture<List<MessageCopy>> read = new CompletableFuture<>();
        Runnable start = () -> disk.readCopies(
                wanted.stream()
                        .filter(each -> state.queue().live().contains(each.id()))
                        .toList(),
                read::complete);
        long bytes = wanted.stream().mapToLong(LiveMessage::bytes).sum();
        DeliveryMemory.Reservation reservation = context.deliveryMemory().reserve(bytes, () -> executor.execute(start));
        read.thenRun(() -> executor.execute(reservation::release));
        if (!reservation.hadToWait()) {
            start.run();
        }
        return read;
    }

    /** Answers the origin of a channel, on this node or another. */
    void toOrigin(OriginMessage.ToOrigin message) {
        context.origins().toOrigin(incarnation, executor, message);
    }
}
