package io.leveret.node.broker.move;

import io.leveret.node.broker.message.MessageId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Takes messages by id from a queue that this node leads, without counting a delivery. Thread-safe. */
public interface MessageTaker {
    /**
     * Marks messages as unacked, and returns those that were present and not unacked already. Returns null while the
     * leader is not serving, and fails with {@code QueueUnavailableException} once it has changed.
     */
    CompletionStage<@Nullable Set<MessageId>> take(List<MessageId> ids);

    /** Restores the former state of taken messages. Never fails, because a change of leader also restores it. */
    CompletionStage<?> giveBack(List<MessageId> ids);
}
