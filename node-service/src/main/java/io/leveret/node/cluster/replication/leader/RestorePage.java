package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.cluster.replication.core.RestorePublishIds;
import java.util.List;

/**
 * A page of messages to append to a queue, ignoring its length limits. Each sequence number is accepted once and in
 * order, so a page may be resent, even after a restart or to a new leader. An empty page only queries the progress.
 *
 * @param restoreId the unique id of the restore, which all its pages share
 * @param firstNumber the sequence number of the first message, starting at 1
 */
public record RestorePage(long restoreId, long firstNumber, List<SavedMessage> messages) {
    public RestorePage {
        if (restoreId < 0 || restoreId >= RestorePublishIds.RESTORE_ID_LIMIT || firstNumber < 1) {
            throw new IllegalArgumentException("a restore needs an id from 0 to below 2^62, and numbers from 1");
        }
    }

    /**
     * The progress of a restore into one queue. The restored messages are on disk on all in-sync replicas.
     *
     * @param restored the sequence number of the last message that the queue has accepted
     * @param held the total number of ready and unacked messages in the queue, whether restored or not
     */
    public record Progress(long restored, long held) {}
}
