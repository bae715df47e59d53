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

/** The queues that this node leads, for the control API. The replication of queues implements it. */
public interface LocalLeaders {
    /**
     * Starts or continues the synchronisation of a queue's mirrors. @return false when this node does not lead the
     * queue
     */
    CompletionStage<Boolean> synchronise(QueueName queue);

    /**
     * Stops the synchronisation. Mirrors keep what they have received. @return false when this node does not lead the
     * queue
     */
    CompletionStage<Boolean> cancelSync(QueueName queue);

    /** Follows the next message to its confirm, for some seconds at most. Fails when this node does not lead the queue. */
    CompletionStage<MessageTrace> traceNext(QueueName queue);

    /** The state of a queue's mirrors, and of a leader that lacks messages; empty when this node does not lead the queue. */
    CompletionStage<Map<NodeName, MirrorProgress>> mirrorProgress(QueueName queue);

    /** Reads messages without taking them. Fails when this node does not have the leadership of the cursor. */
    CompletionStage<QueuePage> readPage(QueuePage.Cursor cursor);

    /** Appends saved messages. Fails when this node does not lead the queue in the epoch of the placement. */
    CompletionStage<RestorePage.Progress> restore(QueuePlacement queue, RestorePage page);

    /** The newest messages, the oldest of them first. Takes none. Fails when this node does not lead the queue. */
    CompletionStage<List<QueueTail.Entry>> tail(QueuePlacement queue);

    /** The event loop that runs the queue on this node; null if the node has no copy. */
    @Nullable
    SerialExecutor eventLoop(QueuePlacement queue);

    /** The copies on this node, of leaders and mirrors, that are broken or have lost messages. */
    List<QueueFault> faults();

    /**
     * The state of one mirror.
     *
     * @param behind number of messages that the mirror lacks, or null when unknown
     * @param sync the running synchronisation, or null
     * @param isPaused whether the synchronisation is paused
     * @param reason the reason for the pause, or null
     */
    record MirrorProgress(
            @Nullable Long behind,
            @Nullable SyncView sync,
            boolean isPaused,
            @Nullable String reason) {}
}
