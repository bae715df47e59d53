package io.leveret.node.mqtt;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps a resumed session's stored deliveries until it is their turn, so that they are resent in their original order
 * among the queue's redeliveries. Each waits for its {@linkplain OutboundDelivery#messageId message id}, until the
 * queue has delivered or passed that id, or reports that the message has left.
 *
 * <p>Deterministic. Not thread-safe. Never grows after the session has resumed.
 */
final class ResendSchedule {
    private final Set<OutboundDelivery> suspended = new LinkedHashSet<>();
    private final IdRangeSet departed = new IdRangeSet();

    /** Adds the next delivery in the original order. */
    void add(OutboundDelivery delivery) {
        suspended.add(delivery);
    }

    void remove(OutboundDelivery delivery) {
        suspended.remove(delivery);
    }

    boolean isEmpty() {
        return suspended.isEmpty();
    }

    /** Returns the ids that deliveries are waiting for. */
    IdRangeSet awaitedIds() {
        IdRangeSet ids = new IdRangeSet();
        for (OutboundDelivery delivery : suspended) {
            if (delivery.messageId != null && !departed.contains(delivery.messageId)) {
                ids.add(delivery.messageId);
            }
        }
        return ids;
    }

    void onDeparted(IdRangeSet ids) {
        departed.addAll(ids);
    }

    /**
     * Takes the deliveries that precede the queue's message with this id. One that needs its message from the queue is
     * taken only once that has left, because a queue with priorities may still deliver it.
     */
    List<OutboundDelivery> takeBefore(MessageId next) {
        List<OutboundDelivery> due = new ArrayList<>();
        for (Iterator<OutboundDelivery> it = suspended.iterator(); it.hasNext(); ) {
            OutboundDelivery delivery = it.next();
            MessageId id = delivery.messageId;
            boolean isAwaited = id != null && !departed.contains(id);
            if (id != null && isAwaited && id.compareTo(next) >= 0) {
                break;
            } else if (!isAwaited || delivery.isRetained() || delivery.message != null) {
                it.remove();
                due.add(delivery);
            }
        }
        return due;
    }

    List<OutboundDelivery> takeRetained() {
        List<OutboundDelivery> due =
                suspended.stream().filter(OutboundDelivery::isRetained).toList();
        due.forEach(suspended::remove);
        return due;
    }
}
