package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import java.util.function.Consumer;

/**
 * The replicated content of a queue, equal on all replicas that applied the same events. Deterministic. Owned by the
 * queue's executor.
 */
public final class QueueState {
    private final LiveMessages live = new LiveMessages();

    public LiveMessages live() {
        return live;
    }

    /** Applies an event, and passes each removed message to the callback in id order. Absent ids are ignored. */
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
