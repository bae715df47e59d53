package io.leveret.node.mqtt;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message on its way to the client, from a queue or the retained store. Changed by its {@link OutboundWindow}. */
final class OutboundDelivery {
    /** The delivery tag of a message that no queue needs to have settled. */
    static final long NO_TAG = 0;

    enum State {
        /** Restored from the session, and waiting for its turn among the queue's redeliveries. */
        SUSPENDED,
        /** Waiting for a slot of the receive maximum, and for a packet id. */
        QUEUED,
        /** Waiting until its packet id is stored. */
        STORING,
        /** Waiting for earlier deliveries. */
        READY,
        SENT,
        /** The PUBREC has arrived, and the PUBREL waits until that is stored. */
        RELEASING,
        RELEASED,
        /** The PUBCOMP has arrived, and the queue's ack is not durable yet. */
        COMPLETED
    }

    /** One consumer, with its unfinished deliveries. Message ids are unique only within a queue. */
    static final class Source {
        final int qos;
        final @Nullable String sharedQueue;
        final Map<MessageId, OutboundDelivery> deliveries = new HashMap<>(4);

        Source(int qos, @Nullable String sharedQueue) {
            this.qos = qos;
            this.sharedQueue = sharedQueue;
        }
    }

    /** Identifies a retained message that is too large to be copied into the session. */
    record Reference(String routingKey, long checksum) {}

    /** Null for a retained message. */
    final @Nullable Source source;

    final int qos;
    final boolean hasRetainFlag;
    final List<Integer> subscriptionIds;

    State state = State.QUEUED;
    /** Null once it is sent, and while a restored delivery awaits it from its queue or the retained store. */
    @Nullable
    Message message;

    @Nullable
    Reference reference;

    @Nullable
    Long expiresAtMillis;

    long tag = NO_TAG;
    /** The message's id in its queue, if known. A retained message has that of the unacked message before it. */
    @Nullable
    MessageId messageId;

    int packetId;
    /** Whether the PUBLISH may have been sent before. */
    boolean isDup;
    /** The position among the session's stored deliveries, or 0 if this one is not stored. */
    long sequence;
    /** What its stored copy or reference counts against the session's limit. */
    int storedBytes;

    OutboundDelivery(@Nullable Source source, int qos, boolean hasRetainFlag, List<Integer> subscriptionIds) {
        this.source = source;
        this.qos = qos;
        this.hasRetainFlag = hasRetainFlag;
        this.subscriptionIds = subscriptionIds;
    }

    boolean isRetained() {
        return source == null;
    }

    boolean isShared() {
        return source != null && source.sharedQueue != null;
    }

    boolean isStored() {
        return sequence != 0;
    }
}
