package io.leveret.node.mqtt;

import static io.leveret.node.mqtt.OutboundDelivery.NO_TAG;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.mqtt.OutboundDelivery.Reference;
import io.leveret.node.mqtt.OutboundDelivery.Source;
import io.leveret.node.mqtt.OutboundDelivery.State;
import io.leveret.node.mqtt.OutboundRecord.Stage;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The sender's side of QoS 1 and 2 for one connection: packet ids, the receive maximum, and what a session stores.
 *
 * <pre>
 * SUSPENDED ──► QUEUED ──slot, id──► STORING ──durable──► READY ──in order──► SENT ──PUBACK──► done
 *                                                                              │ PUBREC
 *        done ◄──queue's ack durable── COMPLETED ◄──PUBCOMP── RELEASED ◄──durable── RELEASING
 * </pre>
 *
 * A delivery that is not stored waits for no write. A persistent session stores those whose packet id cannot be
 * {@linkplain PacketIds derived}. Its record outlasts the message in the queue, which would otherwise be delivered as a
 * new one after a failover.
 *
 * <p>Deterministic. Owned by the connection's executor. The consumers' prefetch limits its memory, provided that the
 * caller observes {@link #isBlocked} and {@link #isStoreFull}.
 */
final class OutboundWindow {
    private static final int MAX_UNSENT_BYTES = 256 << 10;

    /** Performs the effects. A callback runs in a later task, and not after {@link #close}. */
    interface Host {
        /** Writes a PUBLISH, or returns false if the client cannot receive it. */
        boolean sendPublish(OutboundDelivery delivery, Message message);

        void sendRelease(int packetId);

        /** @param settlement null for a message that has not reached the client */
        void settle(long tag, @Nullable Settlement settlement);

        /** Sets or deletes an entry of the session's state. Updates take effect in order. */
        void store(String key, byte @Nullable [] value, @Nullable Runnable onDurable);

        /** Acks a message of the session's queue. The callback runs once it can no longer be delivered. */
        void removeFromQueue(MessageId id, Runnable onRemoved);

        /** Reads a retained message. The result is null if it has been replaced or deleted. */
        void loadRetained(Reference reference, Consumer<@Nullable Message> onLoaded);

        /** Returns the incarnation of the session's queue. */
        long incarnation();
    }

    /**
     * @param isClean whether the session has neither earlier nor later connections
     * @param seed 0 for a new session, and otherwise a number that identifies the connection
     * @param history changes when the session's latest records may have been lost
     */
    record Settings(int receiveMaximum, boolean isClean, boolean isDurable, long seed, long history) {}

    private final Host host;
    private final Settings settings;
    private final Source sessionQueue;
    private final PacketIds ids;
    private final ArrayDeque<OutboundDelivery> queued = new ArrayDeque<>(1);
    /** The deliveries that are storing or ready. */
    private final ArrayDeque<OutboundDelivery> unsent = new ArrayDeque<>(1);

    private @Nullable ResendSchedule resends;
    private @Nullable MessageId lastFromQueue;
    private int usedSlots;
    /** The number of retained deliveries that have not been sent on this connection. */
    private int pendingRetained;

    private long unsentBytes;
    private long storedBytes;
    private long lastSequence;
    private long storedHistory;
    /** The id whose PUBCOMP shows that the client has freed all unknown ids, or 0. */
    private int lastSweptId;

    private boolean isLoading;

    OutboundWindow(Host host, Settings settings, Source sessionQueue) {
        this.host = host;
        this.settings = settings;
        this.sessionQueue = sessionQueue;
        ids = new PacketIds(settings.seed);
    }

    /** Continues the exchanges of the previous connections. Must be called before any delivery. */
    void restore(Map<String, byte[]> records, LongPredicate isCurrentQueue) {
        byte[] history = records.get(OutboundRecord.HISTORY_KEY);
        storedHistory = history == null ? 0 : OutboundRecord.decodeHistory(history);
        ResendSchedule schedule = new ResendSchedule();
        resends = schedule;
        records.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(OutboundRecord.HISTORY_KEY))
                .map(entry -> OutboundRecord.decode(entry.getKey(), entry.getValue(), sessionQueue, isCurrentQueue))
                .sorted(Comparator.comparingLong(delivery -> delivery.sequence))
                .forEach(delivery -> restore(delivery, schedule));
        resendBefore(MessageId.ZERO);
    }

    private void restore(OutboundDelivery delivery, ResendSchedule schedule) {
        lastSequence = delivery.sequence;
        storedBytes += delivery.storedBytes;
        register(delivery);
        if (delivery.packetId != 0) {
            ids.restore(delivery);
        }
        if (delivery.state == State.SUSPENDED) {
            pendingRetained += delivery.isRetained() ? 1 : 0;
            schedule.add(delivery);
        } else if (delivery.state == State.RELEASED) {
            usedSlots++;
            host.sendRelease(delivery.packetId);
        } else {
            complete(delivery);
        }
    }

    private static void register(OutboundDelivery delivery) {
        if (delivery.source != null && delivery.messageId != null) {
            delivery.source.deliveries.put(delivery.messageId, delivery);
        }
    }

    private static void unregister(OutboundDelivery delivery) {
        if (delivery.source != null && delivery.messageId != null) {
            delivery.source.deliveries.remove(delivery.messageId, delivery);
        }
    }

    /** Returns the messages that restored deliveries wait for. The caller must report those that leave the queue. */
    IdRangeSet awaitedIds() {
        return resends == null ? new IdRangeSet() : resends.awaitedIds();
    }

    void onDeparted(IdRangeSet departed) {
        if (resends != null) {
            resends.onDeparted(departed);
            resendBefore(MessageId.ZERO);
        }
    }

    private void resendBefore(MessageId next) {
        ResendSchedule schedule = resends;
        if (schedule != null) {
            schedule.takeBefore(next).forEach(this::resend);
            resends = schedule.isEmpty() ? null : schedule;
            advance();
        }
    }

    private void resend(OutboundDelivery delivery) {
        if (delivery.message == null && delivery.reference == null) {
            abandon(delivery);
        } else {
            delivery.state = State.QUEUED;
            queued.add(delivery);
        }
    }

    /**
     * Attaches a queue's delivery to the exchange that is in progress for its message, as after a reconnect or a
     * failover. Returns false if there is none.
     */
    boolean tryRebind(Source source, MessageId id, long tag, Message message) {
        if (source == sessionQueue) {
            resendBefore(id);
        }
        OutboundDelivery delivery = source.deliveries.get(id);
        if (delivery == null) {
            return false;
        }
        settle(delivery, Settlement.RELEASE); // the tag of an earlier leader
        delivery.tag = tag;
        if (delivery.state == State.COMPLETED) {
            settle(delivery, Settlement.ACK);
        } else if (delivery.state == State.SUSPENDED && resends != null) {
            resends.remove(delivery);
            delivery.message = message;
            lastFromQueue = id;
            resend(delivery);
        }
        if (source == sessionQueue) {
            resendBefore(id.next());
        }
        return true;
    }

    /** Sends a message when all earlier ones have been sent. A retained one is stored during this call. */
    void offer(OutboundDelivery delivery) {
        MessageId id = delivery.messageId;
        if (delivery.isRetained()) {
            if (resends != null) {
                resends.takeRetained().forEach(this::resend); // an older value must not follow this one
            }
            pendingRetained++;
            delivery.messageId =
                    lastFromQueue != null && sessionQueue.deliveries.containsKey(lastFromQueue) ? lastFromQueue : null;
        }
        register(delivery);
        queued.add(delivery);
        advance();
        if (delivery.isRetained() && delivery.qos > 0 && delivery.state == State.QUEUED && settings.isDurable) {
            store(delivery, Stage.UNSENT, null);
        } else if (delivery.source == sessionQueue && id != null) {
            lastFromQueue = delivery.qos > 0 ? id : lastFromQueue;
            if (resends != null) {
                resendBefore(id.next());
            }
        }
    }

    private void advance() {
        for (OutboundDelivery next = queued.peek(); next != null && tryAdmit(next); next = queued.peek()) {
            unsent.add(queued.remove());
            unsentBytes += next.message == null ? 0 : next.message.memoryBytes();
        }
        for (OutboundDelivery next = unsent.peek(); next != null && next.state == State.READY; next = unsent.peek()) {
            if (!send(unsent.remove()) && !queued.isEmpty()) {
                advance();
            }
        }
    }

    private boolean tryAdmit(OutboundDelivery delivery) {
        if (delivery.qos > 0 && usedSlots >= settings.receiveMaximum) {
            return false;
        } else if (delivery.message == null) {
            load(delivery);
            return false;
        }
        boolean needsId = delivery.qos > 0 && delivery.packetId == 0;
        if (needsId && !tryAssignId(delivery)) {
            return false;
        }
        usedSlots += delivery.qos > 0 ? 1 : 0;
        delivery.state = State.READY;
        if (needsId && needsRecord(delivery) && delivery.packetId < PacketIds.FIRST_SHARED) {
            delivery.state = State.STORING;
            delivery.isDup = false; // an earlier PUBLISH with this id would have left a record
            store(delivery, Stage.SENT, () -> {
                delivery.state = State.READY;
                advance();
            });
        }
        return true;
    }

    /** Whether the delivery must be stored unless its packet id is derived. */
    private boolean needsRecord(OutboundDelivery delivery) {
        return settings.isDurable && (delivery.isRetained() || (delivery.messageId != null && !delivery.isShared()));
    }

    private boolean tryAssignId(OutboundDelivery delivery) {
        Source source = delivery.source;
        MessageId id = delivery.messageId;
        if (settings.isClean) {
            delivery.packetId = ids.nextSequential();
        } else if (delivery.qos == 2) {
            boolean needsSpace = source != null && isStoreFull() && OutboundRecord.storedBytes(delivery) > 0;
            delivery.packetId = needsSpace ? 0 : allocateQos2Id();
        } else if (source != null && id != null && source.sharedQueue != null) {
            delivery.packetId = ids.deriveShared(source.sharedQueue, id);
        } else {
            int derived = source != null && id != null ? ids.derive(id) : 0;
            delivery.packetId = derived == 0 ? ids.nextQos1() : derived;
        }
        if (delivery.packetId != 0) {
            ids.add(delivery);
        }
        return delivery.packetId != 0;
    }

    private int allocateQos2Id() {
        if (storedHistory != settings.history && !sweep()) {
            return 0;
        }
        int id = ids.nextQos2();
        // Suspended deliveries may hold all ids, and be behind this one.
        return id == 0 && resends != null && usedSlots == 0 ? ids.nextQos1() : id;
    }

    /**
     * Releases the ids whose records may have been lost, because the client would take a new message with such an id
     * for a duplicate. Returns whether that is complete.
     */
    private boolean sweep() {
        if (lastSweptId == 0 && settings.seed != 0) {
            for (int id = 1; id <= PacketIds.LAST_QOS_2; id++) {
                if (ids.get(id) == null) {
                    lastSweptId = id;
                    host.sendRelease(id);
                }
            }
        }
        if (lastSweptId == 0) {
            storeHistory();
        }
        return lastSweptId == 0;
    }

    private void storeHistory() {
        storedHistory = settings.history;
        host.store(OutboundRecord.HISTORY_KEY, OutboundRecord.encodeHistory(storedHistory), null);
    }

    private void load(OutboundDelivery delivery) {
        if (!isLoading && delivery.reference != null) {
            isLoading = true;
            host.loadRetained(delivery.reference, message -> {
                isLoading = false;
                delivery.message = message;
                if (message == null) {
                    queued.remove(delivery);
                    pendingRetained--;
                    abandon(delivery);
                }
                advance();
            });
        }
    }

    /** Returns false if the message could not be sent, which frees its slot. */
    private boolean send(OutboundDelivery delivery) {
        Message message = delivery.message;
        delivery.message = null;
        delivery.state = State.SENT;
        unsentBytes -= message == null ? 0 : message.memoryBytes();
        pendingRetained -= delivery.isRetained() ? 1 : 0;
        if (message == null || !host.sendPublish(delivery, message)) {
            usedSlots -= delivery.qos > 0 ? 1 : 0;
            settle(delivery, Settlement.REJECT);
            abandon(delivery);
            return false;
        } else if (delivery.qos == 0) {
            settle(delivery, Settlement.ACK);
            unregister(delivery);
        }
        return true;
    }

    /** Ends a delivery that cannot be sent. The client may hold its id, and would ignore the next message with it. */
    private void abandon(OutboundDelivery delivery) {
        if (delivery.qos == 2 && delivery.isDup && delivery.isStored()) {
            unregister(delivery);
            delivery.messageId = null; // the PUBCOMP will not prove that the client has the message
            usedSlots++;
            release(delivery);
        } else {
            finish(delivery);
        }
    }

    /** Handles a PUBACK. An ack that precedes its resend is ignored, because the client acks the resend too. */
    void onPubAck(int packetId, boolean isRefused) {
        OutboundDelivery delivery = ids.get(packetId);
        if (delivery != null && delivery.qos == 1 && delivery.state == State.SENT) {
            ids.onAcked(delivery);
            acknowledge(delivery, isRefused ? Settlement.REJECT : Settlement.ACK);
        }
    }

    void onPubRec(int packetId, boolean isRefused) {
        OutboundDelivery delivery = ids.get(packetId);
        if (delivery != null && delivery.qos == 2 && delivery.state == State.SENT) {
            if (isRefused) {
                acknowledge(delivery, Settlement.REJECT);
            } else {
                release(delivery);
                advance();
            }
        } else if (!isRefused && (delivery == null || delivery.qos == 1 || delivery.state == State.RELEASED)) {
            host.sendRelease(packetId);
        }
    }

    private void release(OutboundDelivery delivery) {
        Runnable sendRelease = () -> {
            delivery.state = State.RELEASED;
            host.sendRelease(delivery.packetId);
        };
        if (delivery.isStored()) {
            delivery.state = State.RELEASING;
            store(delivery, Stage.RELEASED, sendRelease);
        } else {
            sendRelease.run();
        }
    }

    void onPubComp(int packetId) {
        OutboundDelivery delivery = ids.get(packetId);
        if (delivery != null && delivery.state == State.RELEASED) {
            usedSlots--;
            settle(delivery, Settlement.ACK);
            complete(delivery);
            advance();
        } else if (lastSweptId != 0 && packetId == lastSweptId) {
            lastSweptId = 0;
            storeHistory();
            advance();
        }
    }

    private void complete(OutboundDelivery delivery) {
        if (delivery.isStored() && !delivery.isRetained() && delivery.messageId != null) {
            delivery.state = State.COMPLETED;
            host.removeFromQueue(delivery.messageId, () -> {
                finish(delivery);
                advance();
            });
        } else {
            finish(delivery);
        }
    }

    private void acknowledge(OutboundDelivery delivery, Settlement settlement) {
        usedSlots--;
        settle(delivery, settlement);
        finish(delivery);
        advance();
    }

    private void finish(OutboundDelivery delivery) {
        ids.remove(delivery);
        unregister(delivery);
        if (delivery.isStored()) {
            storedBytes -= delivery.storedBytes;
            host.store(OutboundRecord.key(delivery.sequence), null, null);
        }
    }

    private void settle(OutboundDelivery delivery, @Nullable Settlement settlement) {
        long tag = delivery.tag;
        delivery.tag = NO_TAG;
        if (tag != NO_TAG) {
            host.settle(tag, settlement);
        }
    }

    private void store(OutboundDelivery delivery, Stage stage, @Nullable Runnable onDurable) {
        delivery.sequence = delivery.isStored() ? delivery.sequence : ++lastSequence;
        storedBytes -= delivery.storedBytes;
        delivery.storedBytes = stage == Stage.UNSENT || stage == Stage.SENT ? OutboundRecord.storedBytes(delivery) : 0;
        storedBytes += delivery.storedBytes;
        byte[] record = OutboundRecord.encode(delivery, stage, host.incarnation());
        host.store(OutboundRecord.key(delivery.sequence), record, onDurable);
    }

    /** Returns the number of deliveries that have a slot of the receive maximum, or wait for one. */
    int inFlightCount() {
        return usedSlots + queued.size();
    }

    /** Returns the size of the messages that wait for the session's store, or for an earlier one that does. */
    long unsentBytes() {
        return unsentBytes;
    }

    /** Whether a further message would only wait in memory. */
    boolean isBlocked() {
        return !queued.isEmpty() || unsentBytes >= MAX_UNSENT_BYTES;
    }

    /** Whether the session holds enough copies of messages, and an ack will make room. */
    boolean isStoreFull() {
        return storedBytes >= OutboundRecord.MAX_COPY_BYTES && usedSlots > 0;
    }

    /** Whether a retained message is waiting, which no message of its topic may overtake. */
    boolean hasPendingRetained() {
        return pendingRetained > 0;
    }

    /** Gives back the unsent messages, and spares the next connection a needless DUP flag or PUBREL. */
    void close() {
        for (OutboundDelivery delivery : unsent) {
            if (delivery.isStored() && !delivery.isDup && delivery.isRetained()) {
                store(delivery, Stage.UNSENT, null);
            } else if (delivery.isStored() && !delivery.isDup) {
                finish(delivery);
            }
        }
        List.of(unsent, queued).forEach(deliveries -> deliveries.forEach(delivery -> settle(delivery, null)));
        for (OutboundDelivery delivery : ids.all()) {
            if (delivery.state == State.COMPLETED) {
                store(delivery, Stage.COMPLETED, null);
            }
        }
    }
}
