package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The ready messages, which are all messages that are not unacked. Higher priorities come first, and within a priority
 * lower ids. Each priority in use has a cursor at or before its first ready message. The cursor moves back when an
 * older message is requeued or merged in. No memory is used per message.
 */
final class ReadySet {
    private final LiveMessages live;
    private final MessageId inherited;
    private final DeadlineScanner due;
    private @Nullable MessageCursor[] byPriority = new MessageCursor[1];
    /** The cursor of the highest priority that has ready messages. */
    private MessageCursor first;

    /** @param delivered the inherited messages that were delivered before; null if any of them may have been */
    ReadySet(LiveMessages live, MessageId inherited, @Nullable IdRangeSet delivered) {
        this.live = live;
        this.inherited = delivered == null ? inherited : MessageId.ZERO;
        live.putAllBack();
        if (delivered != null) {
            live.markRedelivered(delivered);
        }
        first = cursor(0);
        due = new DeadlineScanner(live);
    }

    private MessageCursor cursor(int priority) {
        if (priority >= byPriority.length) {
            byPriority = Arrays.copyOf(byPriority, priority + 1);
        }
        MessageCursor cursor = byPriority[priority];
        if (cursor == null) {
            cursor = new MessageCursor();
            cursor.priority = priority;
            byPriority[priority] = cursor;
        }
        return cursor;
    }

    /** Whether there is a ready message. The accessors below describe the first one. */
    boolean hasFirst() {
        int top = live.topPriority();
        if (first.priority != top) {
            first = cursor(top);
        }
        return live.findReady(first);
    }

    MessageCursor first() {
        return first;
    }

    /** The first ready message; null while its content is not in memory. */
    @Nullable
    Message message() {
        return live.chunkAt(first).message(first.slot);
    }

    long deadline() {
        return live.chunkAt(first).deadline(first.slot);
    }

    boolean isRedelivered() {
        return live.chunkAt(first).has(first.slot, LiveMessage.REDELIVERED) || isInherited(first);
    }

    private boolean isInherited(MessageCursor cursor) {
        return cursor.epoch < inherited.epoch()
                || (cursor.epoch == inherited.epoch() && cursor.index <= inherited.index());
    }

    /** The ids of all messages that are unacked, or whose next delivery will be marked as redelivered. */
    IdRangeSet delivered() {
        IdRangeSetBuilder runs = new IdRangeSetBuilder();
        MessageCursor cursor = new MessageCursor();
        while (live.find(cursor)) {
            LiveChunk chunk = live.chunkAt(cursor);
            boolean isOut = !chunk.isReady(cursor.slot);
            if (isOut || chunk.has(cursor.slot, LiveMessage.REDELIVERED) || isInherited(cursor)) {
                runs.add(cursor.epoch, cursor.index);
            }
            live.skip(cursor);
        }
        return runs.build();
    }

    /**
     * Marks the first message as unacked.
     *
     * @return whether its body was read from disk, and is freed again
     */
    boolean takeFirst() {
        live.takeOut(first);
        LiveChunk chunk = live.chunkAt(first);
        if (!chunk.has(first.slot, LiveMessage.READ_BACK)) {
            return false;
        }
        live.detach(first);
        return true;
    }

    DeadlineScanner due() {
        return due;
    }

    /** Makes an unacked message ready again. */
    void putBack(long epoch, long index, boolean isRedelivered) {
        int priority = live.putBack(epoch, index, isRedelivered);
        if (priority != LiveMessages.NOT_UNACKED) {
            cursor(priority).moveBackTo(epoch, index);
        }
    }

    /** An older message was merged in, which may be before the cursor. */
    void added(MessageId id) {
        cursor(live.priority(id)).moveBackTo(id.epoch(), id.index());
    }

    /** The ids of all ready messages. */
    IdRangeSet runs() {
        IdRangeSetBuilder runs = new IdRangeSetBuilder();
        MessageCursor cursor = new MessageCursor();
        while (live.findReady(cursor)) {
            runs.add(cursor.epoch, cursor.index);
            live.skip(cursor);
        }
        return runs.build();
    }

    long count() {
        return live.readyCount();
    }

    long bytes() {
        return live.readyBytes();
    }
}
