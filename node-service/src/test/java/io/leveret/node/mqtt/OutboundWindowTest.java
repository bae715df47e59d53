package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.mqtt.OutboundDelivery.Reference;
import io.leveret.node.mqtt.OutboundDelivery.Source;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OutboundWindowTest implements OutboundWindow.Host {
    /** The packet id of message 0/0. */
    private static final int BASE = PacketIds.FIRST_DERIVED;

    private final List<String> events = new ArrayList<>();
    private final Map<String, byte[]> records = new HashMap<>();
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>();
    private Source queue;
    private OutboundWindow window;
    private @Nullable Message retainedValue;
    private long history;
    private long incarnation = 1;
    private long lastTag;

    @BeforeEach
    void connect() {
        connect(100, 0);
    }

    private void connect(int receiveMaximum, long seed) {
        events.clear();
        pending.clear();
        queue = new Source(1, null);
        window = new OutboundWindow(
                this, new OutboundWindow.Settings(receiveMaximum, false, true, seed, history), queue);
        window.restore(Map.copyOf(records), stored -> stored == incarnation);
    }

    private void resume() {
        connect(100, 1);
    }

    @Test
    void storesNothingForQos1AndResendsWithTheSameId() {
        deliver(5, 1);
        expect("PUBLISH " + (BASE + 5) + " m5");
        assertThat(records).isEmpty();

        resume();
        window.onPubAck(BASE + 5, false);
        deliver(queue, 5, 1, true, message("m5"));
        window.onPubAck(BASE + 5, false);
        expect("PUBLISH " + (BASE + 5) + " m5 dup", "ACK 2");
    }

    @Test
    void derivedIdsAreStable() {
        assertThat(new PacketIds(7).derive(new MessageId(3, 9))).isEqualTo(55_994);
    }

    @Test
    void collidingMessageGetsStoredIdAndKeepsIt() {
        deliver(5, 1);
        deliver(5 + BASE, 1);
        deliver(6 + BASE, 1);
        expect("PUBLISH " + (BASE + 5) + " m5");
        flush();
        expect("PUBLISH 257 m" + (5 + BASE), "PUBLISH " + (BASE + 6) + " m" + (6 + BASE));

        resume();
        deliver(5 + BASE, 1);
        expect("PUBLISH 257 m" + (5 + BASE) + " dup");
    }

    @Test
    void secondAckOfResendSettlesNoOtherMessage() {
        deliver(queue, 5, 1, true, message("m5"));
        window.onPubAck(BASE + 5, false);
        deliver(5 + BASE, 1);
        flush();
        window.onPubAck(BASE + 5, false);
        assertThat(events).contains("ACK 1").doesNotContain("ACK 2");
    }

    @Test
    void sharedQueuesWithEqualMessageIdsDoNotCollide() {
        deliver(5, 1);
        deliver(new Source(1, "s"), 5, 1, false, message("a"));
        deliver(new Source(1, "s"), 5, 1, false, message("b"));
        assertThat(events).hasSize(3).map(event -> event.split(" ", -1)[1]).doesNotHaveDuplicates();
        assertThat(records).isEmpty();
    }

    @Test
    void redeliveryAfterFailoverTakesOverTheExchange() {
        connect(1, 0);
        deliver(5, 1);
        deliver(queue, 5, 1, true, message("m5"));
        window.onPubAck(BASE + 5, false);
        expect("PUBLISH " + (BASE + 5) + " m5", "RELEASE 1", "ACK 2");
    }

    @Test
    void qos2WaitsForEachWriteAndForgetsLast() {
        deliver(5, 2);
        deliver(6, 1);
        expect();
        flush();
        expect("PUBLISH 1 m5", "PUBLISH " + (BASE + 6) + " m6");
        window.onPubRec(1, false);
        expect();
        flush();
        expect("PUBREL 1");
        window.onPubComp(1);
        deliver(5, 2);
        expect("ACK 1", "remove 0/5", "ACK 3");
        assertThat(records).hasSize(1);
        flush();
        assertThat(records).isEmpty();
    }

    @Test
    void earlyPubRecGetsNoPubRelBeforeTheResend() {
        deliver(5, 2);
        resume();
        window.onPubRec(1, false);
        flush();
        deliver(5, 2);
        expect("PUBLISH 1 m5 dup");
    }

    @Test
    void closeLeavesNoTraceOfUnsentOrCompletedExchanges() {
        deliver(5, 2);
        flush();
        window.onPubRec(1, false);
        flush();
        window.onPubComp(1);
        deliver(6, 2);
        window.close();
        assertThat(events).endsWith("null 2");

        resume();
        deliver(6, 2);
        flush();
        expect("remove 0/5", "PUBLISH 2 m6");
    }

    @Test
    void releasesIdOfDepartedMessageWithoutAckingIt() {
        deliver(5, 2);
        resume();
        assertThat(window.awaitedIds()).isEqualTo(IdRangeSet.of(new MessageId(0, 5)));
        window.onDeparted(window.awaitedIds());
        flush();
        window.onPubComp(1);
        expect("PUBREL 1");
        assertThat(records).isEmpty();
    }

    @Test
    void resendsExpiredMessageFromItsCopyInOrder() {
        byte[] header = MessageProperties.builder().expiration("1000").toBytes();
        deliver(queue, 5, 2, false, new Message("", "t", header, "m5".getBytes(UTF_8), true));
        resume();
        deliver(6, 1);
        expect("PUBLISH 1 m5 dup", "PUBLISH " + (BASE + 6) + " m6");
    }

    @Test
    void recordOfDeletedQueueSwallowsNoMessageOfTheNext() {
        deliver(5, 2);
        flush();
        window.onPubRec(1, false);
        incarnation++;
        resume();
        deliver(5, 2);
        flush();
        window.onPubComp(1);
        expect("PUBREL 1", "PUBLISH 2 m5");
    }

    @Test
    void releasesAllUnknownIdsOnceAfterPromotion() {
        history = 1L << 32;
        resume();
        deliver(5, 2);
        flush();
        assertThat(events).hasSize(PacketIds.LAST_QOS_2).allMatch(event -> event.startsWith("PUBREL"));
        events.clear();
        window.onPubComp(PacketIds.LAST_QOS_2);
        flush();
        expect("PUBLISH 1 m5");

        resume();
        deliver(5, 2);
        deliver(6, 2);
        flush();
        expect("PUBLISH 1 m5 dup", "PUBLISH 2 m6");
    }

    @Test
    void retainedMessageKeepsItsPlaceAndObeysTheNewReceiveMaximum() {
        deliver(5, 1);
        retain(message("r"));
        deliver(6, 1);

        connect(1, 1);
        expect();
        deliver(5, 1);
        deliver(6, 1);
        expect("PUBLISH " + (BASE + 5) + " m5");
        window.onPubAck(BASE + 5, false);
        expect("ACK 3", "PUBLISH 257 r dup");
        window.onPubAck(257, false);
        expect("PUBLISH " + (BASE + 6) + " m6");
        assertThat(records).isEmpty();
    }

    @Test
    void largeRetainedMessageIsStoredAsReference() {
        retainedValue = message("large" + " ".repeat(OutboundRecord.MAX_COPY_BYTES));
        retain(retainedValue);
        assertThat(records.values()).singleElement().matches(record -> record.length < 100);
        assertThat(window.isStoreFull()).isTrue();

        resume();
        flush();
        expect("PUBLISH 257 large dup");

        retainedValue = null;
        resume();
        flush();
        expect();
        assertThat(records).isEmpty();
        assertThat(window.hasPendingRetained()).isFalse();
    }

    @Test
    void recordsHaveTheDocumentedBytes() {
        deliver(5, 2);
        retain(message("r"));
        assertThat(HexFormat.of().formatHex(records.get("o1")))
                .isEqualTo("0101" + "01" + "020000" + "00" + "01" + "0005" + "00");
        assertThat(HexFormat.of().formatHex(records.get("o2")))
                .isEqualTo("0101" + "8102" + "010101" + "0107" + "01" + "0005" + "01" + "0174" + "020000" + "017200");
    }

    private static Message message(String body) {
        return new Message("", "t", MessageProperties.NONE, body.getBytes(UTF_8), true);
    }

    private void deliver(int index, int qos) {
        deliver(queue, index, qos, false, message("m" + index));
    }

    private void deliver(Source source, int index, int qos, boolean isRedelivered, Message message) {
        MessageId id = new MessageId(0, index);
        if (!window.tryRebind(source, id, ++lastTag, message)) {
            OutboundDelivery delivery = new OutboundDelivery(source, qos, false, List.of());
            delivery.tag = lastTag;
            delivery.messageId = id;
            delivery.isDup = isRedelivered;
            delivery.message = message;
            window.offer(delivery);
        }
    }

    private void retain(Message message) {
        OutboundDelivery delivery = new OutboundDelivery(null, 1, true, List.of(7));
        delivery.message = message;
        window.offer(delivery);
    }

    private void flush() {
        while (!pending.isEmpty()) {
            pending.remove().run();
        }
    }

    private void expect(String... expected) {
        assertThat(events).containsExactly(expected);
        events.clear();
    }

    @Override
    public boolean sendPublish(OutboundDelivery delivery, Message message) {
        String body = new String(message.body(), UTF_8).strip();
        return events.add("PUBLISH " + delivery.packetId + " " + body + (delivery.isDup ? " dup" : ""));
    }

    @Override
    public void sendRelease(int packetId) {
        events.add("PUBREL " + packetId);
    }

    @Override
    public void settle(long tag, @Nullable Settlement settlement) {
        events.add(settlement + " " + tag);
    }

    @Override
    public void store(String key, byte @Nullable [] value, @Nullable Runnable onDurable) {
        records.compute(key, (unused, previous) -> value);
        if (onDurable != null) {
            pending.add(onDurable);
        }
    }

    @Override
    public void removeFromQueue(MessageId id, Runnable onRemoved) {
        events.add("remove " + id);
        pending.add(onRemoved);
    }

    @Override
    public void loadRetained(Reference reference, Consumer<@Nullable Message> onLoaded) {
        pending.add(() -> onLoaded.accept(retainedValue));
    }

    @Override
    public long incarnation() {
        return incarnation;
    }
}
