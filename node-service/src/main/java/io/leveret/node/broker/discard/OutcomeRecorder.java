package io.leveret.node.broker.discard;

import io.leveret.model.definition.PolicyKey;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connects a queue's leader to its node's totals and samples. Owned by the queue's executor. */
public interface OutcomeRecorder {
    void addToTotal(MessageOutcome outcome, long count);

    /** Returns whether a message of this size may be read from disk for a sample, and if so counts the read. */
    boolean tryAcquireRead(int bytes);

    /** Returns where the responsible setting comes from, or null if it no longer exists. */
    @Nullable
    DiscardCause findCause(PolicyKey key, @Nullable Message message);

    /** Frees what {@link #findCause} has cached. */
    void clearCache();

    /** Stores and returns a sample. {@code target} is the full queue that has refused a dead letter. */
    DiscardView sample(
            MessageOutcome reason, @Nullable Message message, @Nullable DiscardCause cause, @Nullable String target);

    /** Returns the stored samples, newest first. */
    List<DiscardView> samples();

    /** Lets the {@link DiscardLog} read a meter. Must be called whenever it has asked for a sample, or got one. */
    void track(DiscardMeter meter, long periodMillis);

    /** Passes a meter's last state to the log, before the queue's deletion or the end of its leadership. */
    void flush(DiscardMeter meter);

    /** Keeps reporting a deleted queue's earlier discards, and the {@code count} messages that were deleted with it. */
    void retainAfterDeletion(MessageOutcome reason, long count, DefinitionsImage lastImage);

    /** Frees the samples. */
    void close();
}
