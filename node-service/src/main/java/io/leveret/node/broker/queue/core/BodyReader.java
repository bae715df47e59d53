package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads messages from the journal when their bodies are not in memory. */
public interface BodyReader {
    /**
     * Reads a batch of messages asynchronously. The callback runs later, on the queue's
     * executor. A corrupt record is fetched from another replica instead.
     */
    void read(List<Request> requests, BodyCallback callback);

    /** A message to read, and its current position in the journal. */
    record Request(MessageId id, long position) {}

    @FunctionalInterface
    interface BodyCallback {
        /**
         * Called once per read, with the messages in request order. A null element means that the record has moved, and
         * must be requested again at its new position.
         */
        void onRead(List<@Nullable Message> messages);
    }
}
