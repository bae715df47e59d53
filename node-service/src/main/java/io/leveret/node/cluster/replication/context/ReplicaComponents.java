package io.leveret.node.cluster.replication.context;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.storage.ReplicaDisk;
import io.leveret.node.runtime.IsolatingExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The components of a local replica that its leader and mirror roles share. The state is replaced after a failure.
 *
 * @param incarnation the queue's id, which changes if the queue is deleted and redeclared
 * @param generation distinguishes this replica from earlier replicas of the same queue on this node
 * @param endOfBatchTask commits, responds and sends at the end of the current batch
 */
public record ReplicaComponents(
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

    /** Returns a copy with a state that was recovered from the journal. */
    public ReplicaComponents withState(ReplicaState newState, ReplicaDisk newDisk) {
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

    /** Like {@link ReplicaDisk#readCopies}, but reserves {@link DeliveryMemory} until the stage has completed. */
    public CompletionStage<List<MessageCopy>> readWithReservation(List<LiveMessage> messages) {
        CompletableFuture<List<MessageCopy>> result = new CompletableFuture<>();
        Runnable read = () -> disk.readCopies(
                messages.stream()
                        .filter(message -> state.queue().live().contains(message.id()))
                        .toList(),
                result::complete);
        long bytes = messages.stream().mapToLong(LiveMessage::bytes).sum();
        DeliveryMemory.Reservation reservation = context.deliveryMemory().reserve(bytes, () -> executor.execute(read));
        result.thenRun(() -> executor.execute(reservation::release));
        if (!reservation.hadToWait()) {
            read.run();
        }
        return result;
    }

    /** Sends a response to the node of the publishing channel, which may be this node. */
    public void sendToOrigin(OriginMessage.ToOrigin message) {
        context.origins().sink().sendToOrigin(incarnation, executor, message);
    }
}
