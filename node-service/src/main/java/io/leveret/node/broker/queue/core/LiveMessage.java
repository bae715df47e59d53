package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * A copy of one entry of {@link LiveMessages}, with everything needed to insert or restore it.
 *
 * @param position the position in the journal (above 0), or {@link #NO_POSITION}
 * @param bodyBytes length of the body
 * @param headerBytes length of the properties, or 0 if below {@link #LONG_HEADER_BYTES}, so that typical messages need
 *     no memory for this field
 * @param flags {@link #PERSISTENT} | {@link #REDELIVERED} | {@link #HAS_ORIGIN}; other bits belong to the leader
 * @param priority 0..255
 * @param expiresAtMillis wall-clock deadline, or {@link #NEVER}
 * @param message the content, or null if it is only in the journal
 */
public record LiveMessage(
        MessageId id,
        long position,
        int bodyBytes,
        int headerBytes,
        int flags,
        int priority,
        long expiresAtMillis,
        @Nullable Message message) {

    static final int LONG_HEADER_BYTES = 1024;
    /** Estimated memory use of a typical message, excluding its body and any unusually large properties. */
    public static final int OVERHEAD_BYTES = 256;
    /** Position of a message that is not in the journal yet, and whose body must therefore stay in memory. */
    public static final long NO_POSITION = 0;
    /** Deadline of a message that does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Set if the message was published with delivery-mode 2. */
    public static final int PERSISTENT = 1;
    /** Set if the next delivery must be marked as redelivered. */
    public static final int REDELIVERED = 1 << 1;
    /** Set if the publish had a publish id. */
    public static final int HAS_ORIGIN = 1 << 2;
    /** Set while the message is unacked. Used only by the leader, and cleared when it steps down. */
    static final int UNACKED = 1 << 3;
    /** Set if the body was loaded from disk for a delivery. Such a body is evicted again after the delivery. */
    static final int READ_BACK = 1 << 4;
    /** Marks the slot of a removed message as a tombstone. */
    static final int REMOVED = 1 << 5;
    /** Set together with {@link #UNACKED} while the message waits for a retry, which no consumer holds. */
    static final int RETRYING = 1 << 6;

    /** Set together with {@link #UNACKED} while the message waits for its dead-letter targets. */
    static final int DEAD_LETTER = 1 << 7;

    /** The flags that are preserved when a message is copied out of {@link LiveMessages}. */
    static final int PRESERVED_FLAGS = PERSISTENT | REDELIVERED | HAS_ORIGIN;

    /** Creates an entry that derives {@code headerBytes} from the message, or uses 0 if the message is null. */
    public LiveMessage(
            MessageId id,
            long position,
            int bodyBytes,
            int flags,
            int priority,
            long expiresAtMillis,
            @Nullable Message message) {
        this(id, position, bodyBytes, longHeaderBytes(message), flags, priority, expiresAtMillis, message);
    }

    private static int longHeaderBytes(@Nullable Message message) {
        int bytes = message == null ? 0 : message.header().length;
        return bytes < LONG_HEADER_BYTES ? 0 : bytes;
    }

    /** Creates the entry for a Published event. */
    public static LiveMessage of(MessageId id, QueueEvent.Published event) {
        Message message = event.message();
        int flags = (message.isPersistent() ? PERSISTENT : 0)
                | (event.isResent() ? REDELIVERED : 0)
                | (event.origin() != null ? HAS_ORIGIN : 0);
        return new LiveMessage(
                id, NO_POSITION, message.body().length, flags, event.priority(), event.expiresAtMillis(), message);
    }

    /** Returns the size of the body plus any large properties, as counted against read, send and retention limits. */
    public int bytes() {
        return headerBytes + bodyBytes;
    }

    public boolean isPersistent() {
        return (flags & PERSISTENT) != 0;
    }

    public boolean isRedelivered() {
        return (flags & REDELIVERED) != 0;
    }

    public boolean hasOrigin() {
        return (flags & HAS_ORIGIN) != 0;
    }

    public LiveMessage withPosition(long newPosition) {
        return new LiveMessage(id, newPosition, bodyBytes, headerBytes, flags, priority, expiresAtMillis, message);
    }

    /** Returns a copy with the given journal position and no content in memory. */
    public LiveMessage detachedAt(long newPosition) {
        return new LiveMessage(id, newPosition, bodyBytes, headerBytes, flags, priority, expiresAtMillis, null);
    }

    public LiveMessage asRedelivered() {
        return new LiveMessage(
                id, position, bodyBytes, headerBytes, flags | REDELIVERED, priority, expiresAtMillis, message);
    }
}
