package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import java.util.function.Consumer;

/**
 * The replicated content of a queue. Every replica that applied the same events has the same content. Deterministic.
 *
 * <p>Owned by the queue's executor.
 */
public final class QueueState {
    private final LiveMessages live = new LiveMessages();

    public LiveMessages live() {
        return live;
    }

    /**
     * Applies an event. Ids in a Settled or Purged event that are not in the queue are ignored.
     *
     * @param onRemoved receives each removed message, in id order
     */
    public void apply(QueueEvent event, MessageId id, Consumer<LiveMessage> onRemoved) {
        if (event instanceof QueueEvent.Published) {
            live.add(LiveMessage.of(id, (QueueEvent.Published) event));
        } else if (event instanceof QueueEvent.Settled) {
            live.removeAll(((QueueEvent.Settled) event).ids(), onRemoved);
        } else if (event instanceof QueueEvent.Purged) {
            live.removeAll(((QueueEvent.Purged) event).ids(), onRemoved);
        }
    }
}
