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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs an {@link OutboundWindow} between a model client, queue and store, with disconnects, crashes and failovers. */
class OutboundSimulationTest {
    private static final int MESSAGES = 60;
    private static final int PREFETCH = 5;

    @Test
    void qos2ArrivesOnceAndQos1AtLeastOnceInOrder() {
        for (int seed = 0; seed < 1_000; seed++) {
            new Simulation(seed).run();
        }
    }

    private static final class Simulation implements OutboundWindow.Host {
        private final int seed;
        private final Random random;
        private final TreeMap<MessageId, Integer> qosById = new TreeMap<>();
        /** The messages whose ack is not durable. */
        private final Set<MessageId> durable = new TreeSet<>();

        private final Set<MessageId> live = new TreeSet<>();
        private final Set<MessageId> flagged = new HashSet<>();
        private final Map<Long, MessageId> unacked = new HashMap<>();
        private final Map<String, byte[]> records = new HashMap<>();
        private final ArrayDeque<Write> writes = new ArrayDeque<>();
        private final ArrayDeque<Runnable> removals = new ArrayDeque<>();
        private final ArrayDeque<Runnable> toClient = new ArrayDeque<>();
        private final ArrayDeque<Runnable> toServer = new ArrayDeque<>();
        private final Set<Integer> clientIds = new HashSet<>();
        private final List<String> received = new ArrayList<>();
        private final Map<String, Integer> qos2Ids = new HashMap<>();
        private Source queue;
        private OutboundWindow window;
        private int receiveMaximum;
        private int quotaUsed;
        private long lastTag;
        private int connections;

        private record Write(
                String key,
                byte @Nullable [] value,
                @Nullable Runnable onDurable) {}

        Simulation(int seed) {
            this.seed = seed;
            random = new Random(seed);
            for (int i = 1; i <= MESSAGES; i++) {
                qosById.put(new MessageId(1, i), 1 + random.nextInt(2));
            }
            durable.addAll(qosById.keySet());
            live.addAll(durable);
            connect();
        }

        void run() {
            for (int step = 0; step < 6_000; step++) {
                if (step < 1_500 && random.nextInt(40) == 0) {
                    injectFault();
                }
                step();
            }
            List<String> all =
                    qosById.keySet().stream().map(MessageId::toString).toList();
            assertThat(received.stream().distinct()).as("seed %d", seed).containsExactlyElementsOf(all);
            assertThat(live).as("seed %d", seed).isEmpty();
            assertThat(records).as("seed %d", seed).isEmpty();
            assertThat(clientIds).as("seed %d", seed).isEmpty();
            assertThat(window.inFlightCount()).as("seed %d", seed).isZero();
        }

        private void step() {
            switch (random.nextInt(6)) {
                case 0 -> runNext(toClient);
                case 1 -> runNext(toServer);
                case 2 -> runNext(removals);
                case 3 -> write(true);
                case 4 -> deliver();
                default -> {
                    IdRangeSet departed = window.awaitedIds();
                    if (!departed.isEmpty()) {
                        live.forEach(departed::remove);
                        window.onDeparted(departed);
                    }
                }
            }
        }

        private static void runNext(ArrayDeque<Runnable> tasks) {
            if (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }

        private void injectFault() {
            int kind = random.nextInt(3);
            if (kind == 0) {
                live.addAll(durable);
                flagged.addAll(live);
                unacked.clear();
                return;
            } else if (kind == 1) {
                window.close();
            }
            for (int kept = kind == 1 ? writes.size() : random.nextInt(writes.size() + 1); kept > 0; kept--) {
                write(false);
            }
            flagged.addAll(unacked.values());
            List.of(writes, removals, toClient, unacked.keySet()).forEach(tasks -> tasks.clear());
            if (random.nextBoolean()) {
                toServer.clear(); // otherwise the client sends its acks on the next connection
            }
            connect();
        }

        private void connect() {
            receiveMaximum = 1 + random.nextInt(PREFETCH + 1);
            quotaUsed = 0;
            queue = new Source(1, null);
            window = new OutboundWindow(
                    this, new OutboundWindow.Settings(receiveMaximum, false, true, connections++, 0), queue);
            window.restore(Map.copyOf(records), incarnation -> true);
        }

        private void write(boolean notifies) {
            Write write = writes.poll();
            if (write != null) {
                records.compute(write.key, (key, previous) -> write.value);
                if (notifies && write.onDurable != null) {
                    write.onDurable.run();
                }
            }
        }

        private void deliver() {
            MessageId id = live.stream()
                    .filter(next -> !unacked.containsValue(next))
                    .findFirst()
                    .orElse(null);
            if (id == null || unacked.size() == PREFETCH || window.isBlocked()) {
                return;
            }
            unacked.put(++lastTag, id);
            Message message =
                    new Message("", "t", MessageProperties.NONE, id.toString().getBytes(UTF_8), true);
            if (!window.tryRebind(queue, id, lastTag, message)) {
                OutboundDelivery delivery = new OutboundDelivery(queue, qosById.get(id), false, List.of());
                delivery.tag = lastTag;
                delivery.messageId = id;
                delivery.isDup = flagged.contains(id);
                delivery.message = message;
                window.offer(delivery);
            }
        }

        @Override
        public boolean sendPublish(OutboundDelivery delivery, Message message) {
            assertThat(++quotaUsed).as("seed %d", seed).isLessThanOrEqualTo(receiveMaximum);
            String body = new String(message.body(), UTF_8);
            int id = delivery.packetId;
            boolean isDup = delivery.isDup;
            toClient.add(() -> onPublish(body, delivery.qos, id, isDup));
            return true;
        }

        private void onPublish(String body, int qos, int id, boolean isDup) {
            assertThat(isDup || !received.contains(body)).as("seed %d", seed).isTrue();
            if (qos == 1) {
                received.add(body);
                toServer.add(() -> {
                    quotaUsed = Math.max(0, quotaUsed - 1);
                    window.onPubAck(id, false);
                });
                return;
            }
            assertThat(qos2Ids.computeIfAbsent(body, key -> id)).isEqualTo(id);
            if (clientIds.add(id)) {
                assertThat(received).as("seed %d", seed).doesNotContain(body);
                received.add(body);
            }
            toServer.add(() -> window.onPubRec(id, false));
        }

        @Override
        public void sendRelease(int id) {
            toClient.add(() -> {
                clientIds.remove(id);
                toServer.add(() -> {
                    quotaUsed = Math.max(0, quotaUsed - 1);
                    window.onPubComp(id);
                });
            });
        }

        @Override
        public void settle(long tag, @Nullable Settlement settlement) {
            MessageId id = unacked.remove(tag);
            if (id != null && settlement == Settlement.ACK) {
                live.remove(id);
                if (random.nextBoolean()) {
                    durable.remove(id);
                }
            }
        }

        @Override
        public void store(String key, byte @Nullable [] value, @Nullable Runnable onDurable) {
            writes.add(new Write(key, value, onDurable));
        }

        @Override
        public void removeFromQueue(MessageId id, Runnable onRemoved) {
            removals.add(() -> {
                live.remove(id);
                durable.remove(id);
                onRemoved.run();
            });
        }

        @Override
        public void loadRetained(Reference reference, Consumer<@Nullable Message> onLoaded) {
            throw new AssertionError("no message is retained");
        }

        @Override
        public long incarnation() {
            return 1;
        }
    }
}
