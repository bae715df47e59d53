package io.leveret.system.capacity;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;

/** A fanout exchange with its queues. Records which messages were confirmed, and which each queue delivered. Thread-safe. */
final class Fanout {
    final String exchange;
    final List<String> queues;
    final AtomicInteger nacks = new AtomicInteger();
    /** Channels that were closed with 311, because a body found no memory in time. */
    final AtomicInteger refusals = new AtomicInteger();

    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, Long> checksums = new ConcurrentHashMap<>();
    private final Set<Integer> confirmed = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<Integer>> delivered = new ConcurrentHashMap<>();

    Fanout(String exchange, List<String> queues) {
        this.exchange = exchange;
        this.queues = queues;
        queues.forEach(queue -> delivered.put(queue, ConcurrentHashMap.newKeySet()));
    }

    /** Sends persistent messages without waiting in between. Returns when all are confirmed or nacked, or one is refused. */
    void publish(Channel channel, int messages, int bytes) throws IOException, InterruptedException {
        ConcurrentNavigableMap<Long, Integer> pending = new ConcurrentSkipListMap<>();
        channel.addConfirmListener(
                (tag, isMultiple) -> confirmed.addAll(remove(pending, tag, isMultiple)),
                (tag, isMultiple) ->
                        nacks.addAndGet(remove(pending, tag, isMultiple).size()));
        channel.confirmSelect();
        try {
            for (int i = 0; i < messages; i++) {
                int id = ids.incrementAndGet();
                byte[] body = new byte[bytes];
                new SplittableRandom(31L * exchange.hashCode() + id).nextBytes(body);
                checksums.put(id, checksum(body));
                pending.put(channel.getNextPublishSeqNo(), id);
                AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                        .deliveryMode(2)
                        .messageId(String.valueOf(id))
                        .build();
                channel.basicPublish(exchange, "", properties, body);
            }
            channel.waitForConfirms();
        } catch (ShutdownSignalException e) {
            if (!(e.getReason() instanceof AMQP.Channel.Close close)
                    || close.getReplyCode() != AMQP.CONTENT_TOO_LARGE) {
                throw e;
            }
            refusals.incrementAndGet();
        }
    }

    private static List<Integer> remove(ConcurrentNavigableMap<Long, Integer> pending, long tag, boolean isMultiple) {
        Map<Long, Integer> range = pending.subMap(isMultiple ? 0 : tag, true, tag, true);
        List<Integer> removed = List.copyOf(range.values());
        range.clear();
        return removed;
    }

    /** Returns false if the body is not the one that was published. */
    boolean recordDelivery(String queue, Delivery message) {
        int id = Integer.parseInt(message.getProperties().getMessageId());
        delivered.get(queue).add(id);
        return Long.valueOf(checksum(message.getBody())).equals(checksums.get(id));
    }

    private static long checksum(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return crc.getValue();
    }

    int confirmed() {
        return confirmed.size();
    }

    /** The queues that have not yet delivered every confirmed message. */
    List<String> incompleteQueues() {
        return queues.stream()
                .filter(queue -> !delivered.get(queue).containsAll(confirmed))
                .toList();
    }

    @Override
    public String toString() {
        return "%s: %d confirmed, %s nacked, %s refused with 311".formatted(exchange, confirmed(), nacks, refusals);
    }
}
