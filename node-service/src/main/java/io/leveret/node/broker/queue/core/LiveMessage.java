package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * One message of a queue, taken out of {@link LiveMessages} or about to be put in: all that is needed to put it back.
 *
 * @param position where the journal holds it (above 0), or {@link #NO_POSITION}
 * @param bodyBytes length of the body
 * @param headerBytes length of the properties; 0 if it is below {@link #LONG_HEADER_BYTES}, so that the usual message
 *     needs no memory for it
 * @param flags {@link #PERSISTENT} | {@link #REDELIVERED} | {@link #HAS_ORIGIN}; other bits belong to the leader
 * @param priority 0..255
 * @param expiresAtMillis wall-clock deadline, or {@link #NEVER}
 * @param message null while only the journal has it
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
    /** The memory of a typical message besides its body and long properties. */
    static final int ESTIMATED_OVERHEAD_BYTES = 256;
    /** The message is not in the journal yet, so its body must stay in memory. */
    public static final long NO_POSITION = 0;
    /** The message has no deadline. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The message was published with delivery-mode 2. */
    public static final int PERSISTENT = 1;
    /** The next delivery is marked as redelivered. */
    public static final int REDELIVERED = 1 << 1;
    /** The publish had an origin. */
    public static final int HAS_ORIGIN = 1 << 2;
    /** The message is unacked. Only the leader uses this flag, and it ends with the leadership. */
    static final int UNACKED = 1 << 3;
    /** The body was read from disk for a delivery. It is freed again after the delivery. */
    static final int READ_BACK = 1 << 4;
    /** The slot's message was removed. */
    static final int REMOVED = 1 << 5;
    /** The flags that a message keeps when it leaves {@link LiveMessages}. */
    static final int PRESERVED_FLAGS = PERSISTENT | REDELIVERED | HAS_ORIGIN;

    /** A message whose properties are in memory, or are short. */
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

    /** The message of a Published event. */
    public static LiveMessage of(MessageId id, QueueEvent.Published event) {
        Message message = event.message();
        int flags = (message.isPersistent() ? PERSISTENT : 0)
                | (event.isResent() ? REDELIVERED : 0)
                | (event.origin() != null ? HAS_ORIGIN : 0);
        return new LiveMessage(
                id, NO_POSITION, message.body().length, flags, event.priority(), event.expiresAtMillis(), message);
    }

    /** The size of the message, for bounds on what is read, sent or kept. */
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

    /** The same message at another position in the journal. */
    public LiveMessage withPosition(long newPosition) {
        return new LiveMessage(id, newPosition, bodyBytes, headerBytes, flags, priority, expiresAtMillis, message);
    }

    /** The same message at this position in the journal, without its content in memory. */
    public LiveMessage detachedAt(long newPosition) {
        return new LiveMessage(id, newPosition, bodyBytes, headerBytes, flags, priority, expiresAtMillis, null);
    }

    /** The same message, marked as redelivered. */
    public LiveMessage asRedelivered() {
        return new LiveMessage(
                id, position, bodyBytes, headerBytes, flags | REDELIVERED, priority, expiresAtMillis, message);
    }
}
