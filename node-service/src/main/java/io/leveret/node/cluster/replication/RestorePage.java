package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.cluster.replication.core.RestorePublishIds;
import java.util.List;

/**
 * Messages for the end of a queue, past its limits. The queue takes each number of a restore once, and in order. So a page
 * may be sent again, also after a restart or to the next leader. A page without messages asks for the progress.
 *
 * @param restoreId the same for all pages of one restore, and for no other
 * @param firstNumber the number of the first message, from 1
 */
public record RestorePage(long restoreId, long firstNumber, List<SavedMessage> messages) {
    public RestorePage {
        if (restoreId < 0 || restoreId >= RestorePublishIds.RESTORE_ID_LIMIT || firstNumber < 1) {
            throw new IllegalArgumentException("a restore needs an id from 0 to below 2^62, and numbers from 1");
        }
    }

    /**
     * How far a restore is with a queue. These messages are on the disks of all replicas in sync.
     *
     * @param restored the number of the last message that the queue has taken
     * @param held the messages in the queue now, ready or unacked, wherever they came from
     */
    public record Progress(long restored, long held) {}
}
