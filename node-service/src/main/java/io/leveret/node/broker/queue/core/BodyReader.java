package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads messages from the journal whose bodies are not in memory. */
public interface BodyReader {
    /**
     * Reads up to {@link ReadAhead#MAX_READ_MESSAGES} messages without blocking the caller. The answer comes later, on the
     * queue's executor. If a record is damaged, the reader gets the message from another replica.
     */
    void read(List<Request> requests, BodyCallback callback);

    /** A message to read, and its current position in the journal. */
    record Request(MessageId id, long position) {}

    /** The answer to one call. */
    @FunctionalInterface
    interface BodyCallback {
        /**
         * Called once for each {@link #read}.
         *
         * @param messages one for each request, in the same order; null if the record has moved, so that the message
         *     must be requested again at its new position
         */
        void onRead(List<@Nullable Message> messages);
    }
}
