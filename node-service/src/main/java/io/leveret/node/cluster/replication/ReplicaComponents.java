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
 * @param endOfBatchTask lets the replica finish the current batch: commit, answer and send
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
        EndOfBatchTask endOfBatchTask) {

    /** The parts with another state, which was read back from the journal. */
    ReplicaComponents withState(ReplicaState newState, ReplicaDisk newDisk) {
        return new ReplicaComponents(
                name,
                incarnation,
                generation,
                isAutoDelete,
                context,
                executor,
                newState,
                newDisk,
                links,
                peers,
                endOfBatchTask);
    }

    /** Like {@link ReplicaDisk#readCopies}, but waits for {@link DeliveryMemory}, and holds it until the stage has completed. */
    CompletionStage<List<MessageCopy>> readWithReservation(List<LiveMessage> messages) {
        CompletableFuture<List<MessageCopy>> result = new CompletableFuture<>();
        Runnable startRead = () -> disk.readCopies(
                messages.stream()
                        .filter(message -> state.queue().live().contains(message.id()))
                        .toList(),
                result::complete);
        long bytes = messages.stream().mapToLong(LiveMessage::bytes).sum();
        DeliveryMemory.Reservation reservation =
                context.deliveryMemory().reserve(bytes, () -> executor.execute(startRead));
        result.thenRun(() -> executor.execute(reservation::release));
        if (!reservation.hadToWait()) {
            startRead.run();
        }
        return result;
    }

    /** Answers the origin of a channel, on this node or another. */
    void sendToOrigin(OriginMessage.ToOrigin message) {
        context.originSink().sendToOrigin(incarnation, executor, message);
    }
}
