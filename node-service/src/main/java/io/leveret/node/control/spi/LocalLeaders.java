package io.leveret.node.control.spi;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.MessageTrace;
import io.leveret.model.view.ReplicaView.SyncView;
import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.diagnosis.FlowSnapshot;
import io.leveret.node.broker.move.MessageTaker;
import io.leveret.node.broker.queue.core.MessageLedger;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.QueuePage;
import io.leveret.node.cluster.replication.QueueTail;
import io.leveret.node.cluster.replication.leader.RestorePage;
import io.leveret.node.metrics.QueueFault;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives the control API access to the queues that this node leads. Implemented by the replication layer. */
public interface LocalLeaders {
    /** Starts or resumes synchronising a queue's mirrors. Completes with false if this node is not the leader. */
    CompletionStage<Boolean> synchronise(QueueName queue);

    /** Stops synchronising a queue's mirrors, keeping what was copied. Yields false if this node is not the leader. */
    CompletionStage<Boolean> cancelSync(QueueName queue);

    /** Traces the queue's next publish until it is confirmed, for a few seconds at most. Fails on a non-leader. */
    CompletionStage<MessageTrace> traceNext(QueueName queue);

    /** Returns how far each replica lags, including the leader if it lacks messages. Empty on a non-leader. */
    CompletionStage<Map<NodeName, MirrorProgress>> mirrorProgress(QueueName queue);

    /** Reads a page of messages without consuming them. Fails unless this node is the leader in the cursor's epoch. */
    CompletionStage<QueuePage> readPage(QueuePage.Cursor cursor);

    /** Returns a reader of the queue's messages. Its calls fail unless this node is the leader in the given epoch. */
    QueueReader reader(QueuePlacement queue);

    /** Returns the means to take the queue's messages by id, under the same condition as {@link #reader}. */
    MessageTaker taker(QueuePlacement queue);

    /** Appends messages from a backup to the queue. Fails unless this node is its leader in the given epoch. */
    CompletionStage<RestorePage.Progress> restore(QueuePlacement queue, RestorePage page);

    /** Returns the newest messages, oldest first, without consuming them. Fails if this node is not the leader. */
    CompletionStage<List<QueueTail.Entry>> tail(QueuePlacement queue);

    /** Returns the input for a diagnosis of each queue that this node leads, if it has messages or discards. */
    CompletionStage<Map<QueueName, FlowSnapshot>> flows(Collection<QueuePlacement> queues);

    /** Reads the queue's ledger on its event loop. Fails unless this node is its leader in the given epoch. */
    <T> CompletionStage<T> readLedger(QueuePlacement queue, Function<MessageLedger, T> reader);

    /** Returns the event loop of the queue's local replica, or null if there is none. */
    @Nullable
    SerialExecutor eventLoop(QueuePlacement queue);

    /** Returns an error for each local replica (leader or mirror) that has failed or lost messages. */
    List<QueueFault> faults();

    /**
     * The state of one mirror. {@code behind} counts the messages that it lacks, {@code sync} is the synchronisation in
     * progress, and {@code reason} explains a pause. Each is null if unknown or not applicable.
     */
    record MirrorProgress(
            @Nullable Long behind,
            @Nullable SyncView sync,
            boolean isPaused,
            @Nullable String reason) {}
}
