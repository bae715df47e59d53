package io.leveret.node.broker.browse;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.MessageStatus;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads a queue that this node leads, in id order and without changing it. Listing and reading are separate steps, so
 * that the caller can reserve memory in between. Stages complete on the queue's event loop, and fail with
 * {@code QueueUnavailableException} once the leader has changed. Thread-safe, and keeps no state between calls.
 */
public interface QueueReader {
    /** Maximum number of messages in a {@link Slice}. */
    int MAX_SLICE_MESSAGES = 256;

    /** Maximum size of the messages in a {@link Slice}. A single message may exceed it. */
    int MAX_SLICE_BYTES = 1 << 20;

    /** Lists the first messages of the range. Reads nothing from disk. */
    CompletionStage<Slice> list(Range range, int maxCount);

    /** Reads entries of one slice, from memory or disk. */
    CompletionStage<Contents> read(List<Entry> entries);

    /**
     * A part of a queue.
     *
     * @param after the id after which the range starts, or null to start at {@code offset}
     * @param until the last id of the range, or null for the newest message
     * @param ids the only ids to list, or null for all
     */
    record Range(
            @Nullable MessageId after,
            long offset,
            @Nullable MessageId until,
            @Nullable NavigableSet<MessageId> ids) {
        public static final Range ALL = new Range(null, 0, null, null);

        /** Returns the range that has only this message. */
        public static Range of(MessageId id) {
            return new Range(new MessageId(id.epoch(), id.index() - 1), 0, id, null);
        }

        /** Returns the rest of this range after one of its slices. */
        public Range after(Slice slice) {
            return slice.entries.isEmpty()
                    ? new Range(after, offset, slice.until, ids)
                    : new Range(slice.entries.get(slice.entries.size() - 1).id, 0, slice.until, ids);
        }
    }

    /**
     * Consecutive messages of a range.
     *
     * @param position the number of messages in the queue before the range
     * @param total the number of messages in the queue up to {@code until}
     * @param isLast whether the range has no further messages
     */
    record Slice(List<Entry> entries, long position, long total, MessageId until, boolean isLast) {}

    /** A message without its content. {@code bytes} estimates the memory that the content takes. */
    record Entry(
            MessageId id,
            MessageStatus status,
            int bodyBytes,
            long bytes,
            @Nullable Long expiresAtMillis) {
        public static long totalBytes(List<Entry> entries) {
            return entries.stream().mapToLong(Entry::bytes).sum();
        }
    }

    /** The result of a read. An id that is in neither collection has left the queue. */
    record Contents(Map<MessageId, Message> messages, Set<MessageId> unreadable) {
        public static final Contents NONE = new Contents(Map.of(), Set.of());
    }
}
