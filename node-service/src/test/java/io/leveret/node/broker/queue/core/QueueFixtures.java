package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DuplicateSettings;
import org.jspecify.annotations.Nullable;

/** Creates the inputs of a queue for tests. */
public final class QueueFixtures {
    public static final DuplicateSettings NO_DUPLICATE_HANDLING =
            new DuplicateSettings(DuplicateSettings.Claims.NEVER, null);

    private QueueFixtures() {}

    /** Returns the inheritance of a leader that knows nothing about earlier deliveries. */
    public static Inheritance unknownInheritance(MessageId lastId) {
        return new Inheritance(lastId, null, lastId, Long.MAX_VALUE, false);
    }

    /** Creates the event for a message with no deadline or priority. */
    public static QueueEvent.Published published(
            Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
        return new QueueEvent.Published(message, publishId, floor, isResent, 0, LiveMessage.NEVER, null, null);
    }
}
