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

    /**
     * Stops synchronising. Mirrors keep what they have received. Completes with false if this node is not the leader.
     */
    CompletionStage<Boolean> cancelSync(QueueName queue);

    /**
     * Traces the next message until it is confirmed, waiting a few seconds at most. Fails if this node is not the
     * leader.
     */
    CompletionStage<MessageTrace> traceNext(QueueName queue);

    /**
     * Returns the progress of a queue's mirrors, and of the leader if it is missing messages. Empty if this node is not
     * the leader.
     */
    CompletionStage<Map<NodeName, MirrorProgress>> mirrorProgress(QueueName queue);

    /**
     * Reads a page of messages without consuming them. Fails unless this node leads the queue in the cursor's epoch.
     */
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
     * The state of one mirror.
     *
     * @param behind number of messages that the mirror lacks, or null if unknown
     * @param sync the synchronisation in progress, or null
     * @param reason the reason why the synchronisation is paused, or null
     */
    record MirrorProgress(
            @Nullable Long behind,
            @Nullable SyncView sync,
            boolean isPaused,
            @Nullable String reason) {}
}
