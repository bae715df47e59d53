package io.leveret.node.control.spi;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.MessageTrace;
import io.leveret.model.view.ReplicaView.SyncView;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.QueuePage;
import io.leveret.node.cluster.replication.QueueTail;
import io.leveret.node.cluster.replication.RestorePage;
import io.leveret.node.metrics.QueueFault;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Gives the control API access to the queues that this node leads. Implemented by the replication layer. */
public interface LocalLeaders {
    /** Starts or resumes synchronising a queue's mirrors. Completes with false if this node is not the leader. */
    CompletionStage<Boolean> synchronise(QueueName queue);

    /** Stops synchronising; mirrors keep what they have. Completes with false if this node is not the leader. */
    CompletionStage<Boolean> cancelSync(QueueName queue);

    /** Traces the next message until it is confirmed, for a few seconds at most. Fails if the leader is not local. */
    CompletionStage<MessageTrace> traceNext(QueueName queue);

    /** Returns the progress of the mirrors, and of the leader if it lacks messages. Empty unless this node leads. */
    CompletionStage<Map<NodeName, MirrorProgress>> mirrorProgress(QueueName queue);

    /** Reads a page without consuming messages. Fails unless this node leads the queue in the cursor's epoch. */
    CompletionStage<QueuePage> readPage(QueuePage.Cursor cursor);

    /** Appends saved messages. Fails unless this node leads the queue in the placement's epoch. */
    CompletionStage<RestorePage.Progress> restore(QueuePlacement queue, RestorePage page);

    /** Returns the newest messages, oldest first, without consuming them. Fails if this node is not the leader. */
    CompletionStage<List<QueueTail.Entry>> tail(QueuePlacement queue);

    /** Returns the event loop of the queue's local replica, or null if there is none. */
    @Nullable
    SerialExecutor eventLoop(QueuePlacement queue);

    /** Returns the failures of local replicas, leaders or mirrors, that are broken or have lost messages. */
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
