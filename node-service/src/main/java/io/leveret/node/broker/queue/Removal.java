package io.leveret.node.broker.queue;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TemporaryQueues;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineEntry.Author;

/** A completed purge or deletion, and the messages that it has dropped. */
public record Removal(Action action, DroppedMessages dropped) {
    /**
     * Who has asked for a removal.
     *
     * @param via the protocol, as in {@link Author#via}
     * @param detail a sentence that names the connection or the cause
     */
    public record Requester(String user, String via, String detail) {
        public static final Requester EXPIRY =
                new Requester("", Author.NODE, "It was unused for longer than its expiry.");
    }

    /** Called on any thread, and must not block. */
    @FunctionalInterface
    public interface Listener {
        Listener NONE = (removal, requester) -> {};

        void onRemoved(Removal removal, Requester requester);
    }

    public static Removal ofPurge(QueueName queue, long count) {
        return new Removal(action(DroppedMessages.PURGE, queue), DroppedMessages.exactly(count));
    }

    public static Removal ofDeletion(QueueName queue, DroppedMessages dropped) {
        return new Removal(action(DroppedMessages.DELETE, queue), dropped);
    }

    public static Removal ofDeletion(ExchangeName exchange, DroppedMessages dropped) {
        return new Removal(
                new Action(DroppedMessages.DELETE, "exchange", exchange.vhost().value(), exchange.value()), dropped);
    }

    private static Action action(String verb, QueueName queue) {
        return new Action(verb, "queue", queue.vhost().value(), queue.value());
    }

    /** Whether a queue's removals are worth recording. Those of a client's temporary queues are routine. */
    public static boolean isRecorded(QueueDefinition queue) {
        return !queue.isAutoDelete()
                && !queue.name().value().startsWith("amq.gen-")
                && !TemporaryQueues.includes(queue.isExclusive(), queue.isDurable(), false, queue.arguments());
    }
}
