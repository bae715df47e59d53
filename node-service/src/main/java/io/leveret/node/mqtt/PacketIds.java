package io.leveret.node.mqtt;

import io.leveret.node.broker.message.MessageId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the packet ids of one connection's deliveries. A clean session counts from 1. Any other has four ranges:
 *
 * <pre>
 *     1 ..   256  QoS 2: allocated in turn, and stored
 *   257 .. 16383  QoS 1, retained or after a collision: allocated in turn, and stored
 * 16384 .. 32767  shared subscriptions: derived from the message id, or the next free one
 * 32768 .. 65535  the session's queue: derived from the message id, so that a resend has the same one
 * </pre>
 *
 * The methods that choose an id return 0 if there is none. Deterministic. Not thread-safe. Holds an entry per id in use.
 */
final class PacketIds {
    /** There are few ids for QoS 2, because all of them are released if the stored ones may be incomplete. */
    static final int LAST_QOS_2 = 256;

    static final int FIRST_SHARED = 1 << 14;
    static final int FIRST_DERIVED = 1 << 15;

    private static final int MAX_RESENT = 256;
    /** Odd, and far from any simple fraction of a range, so that successive epochs start far apart. */
    private static final long SPREAD = 40_507;

    private final Map<Integer, OutboundDelivery> inUse = new HashMap<>(4);
    /** The ids of the latest acked resends. The client may ack each a second time, once for each PUBLISH. */
    private @Nullable Map<Integer, MessageId> resent;

    private int lastSequential;
    private int lastQos2;
    private int lastQos1;

    /** @param seed differs between the connections of a session, which may still receive each other's acks */
    PacketIds(long seed) {
        lastQos1 = LAST_QOS_2 + Math.floorMod(seed * SPREAD, FIRST_SHARED - 1 - LAST_QOS_2);
    }

    @Nullable
    OutboundDelivery get(int id) {
        return inUse.get(id);
    }

    Collection<OutboundDelivery> all() {
        return inUse.values();
    }

    void add(OutboundDelivery delivery) {
        inUse.put(delivery.packetId, delivery);
    }

    /** Adds a restored delivery. Later ids follow those of the earlier connection. */
    void restore(OutboundDelivery delivery) {
        add(delivery);
        if (delivery.packetId <= LAST_QOS_2) {
            lastQos2 = delivery.packetId;
        } else {
            lastQos1 = delivery.packetId;
        }
    }

    void remove(OutboundDelivery delivery) {
        inUse.remove(delivery.packetId, delivery);
    }

    /** Called for a PUBACK. A client acks in order, so that of a first delivery ends the acks of earlier resends. */
    void onAcked(OutboundDelivery delivery) {
        if (!delivery.isDup) {
            resent = null;
        } else if (delivery.messageId != null && delivery.packetId >= FIRST_SHARED) {
            resent = resent == null ? new LinkedHashMap<>() : resent;
            resent.put(delivery.packetId, delivery.messageId);
            if (resent.size() > MAX_RESENT) {
                resent.remove(resent.keySet().iterator().next());
            }
        }
    }

    int nextSequential() {
        int id = nextFree(lastSequential, 1, ConnectOptions.MAX_PACKET_ID);
        lastSequential = id == 0 ? lastSequential : id;
        return id;
    }

    int nextQos2() {
        int id = nextFree(lastQos2, 1, LAST_QOS_2);
        lastQos2 = id == 0 ? lastQos2 : id;
        return id;
    }

    int nextQos1() {
        int id = nextFree(lastQos1, LAST_QOS_2 + 1, FIRST_SHARED - 1);
        lastQos1 = id == 0 ? lastQos1 : id;
        return id;
    }

    private int nextFree(int previous, int first, int last) {
        int id = previous;
        for (int remaining = last - first; remaining >= 0; remaining--) {
            id = id >= last ? first : id + 1;
            if (!inUse.containsKey(id)) {
                return id;
            }
        }
        return 0;
    }

    /** Returns the id of a message of the session's queue, or 0 if an ack of that id could mean another message. */
    int derive(MessageId message) {
        int id = FIRST_DERIVED + offset(message, 0, FIRST_DERIVED);
        return isFree(id, message) ? id : 0;
    }

    int deriveShared(String queue, MessageId message) {
        for (int attempt = 0; attempt < FIRST_SHARED; attempt++) {
            int id = FIRST_SHARED + offset(message, queue.hashCode() * SPREAD + attempt, FIRST_SHARED);
            if (isFree(id, message)) {
                return id;
            }
        }
        return 0;
    }

    /** Must not change between releases, because a session may resume on a node of another one. */
    private static int offset(MessageId message, long salt, int rangeSize) {
        return Math.floorMod(message.epoch() * SPREAD + message.index() + salt, rangeSize);
    }

    private boolean isFree(int id, MessageId message) {
        return !inUse.containsKey(id)
                && (resent == null || resent.getOrDefault(id, message).equals(message));
    }
}
