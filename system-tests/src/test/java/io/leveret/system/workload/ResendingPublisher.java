package io.leveret.system.workload;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Publishes messages with unique ids, and resends each after a nack or a disconnect until it is confirmed. */
final class ResendingPublisher extends LoadClient {
    private static final int MAX_UNCONFIRMED = 200;
    private static final int PER_TURN = 5;

    private final String queue;
    private final Set<String> unconfirmed = ConcurrentHashMap.newKeySet();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private ConcurrentNavigableMap<Long, String> inFlight = new ConcurrentSkipListMap<>();
    private @Nullable Channel channel;
    private int published;
    private volatile int resent;
    private volatile boolean isStopping;
    private volatile boolean isFinished;

    ResendingPublisher(BrokerCluster cluster, int node, String queue) {
        super(cluster, "resender", node);
        this.queue = queue;
    }

    @Override
    void begin(Channel opened, String name) throws IOException {
        ConcurrentNavigableMap<Long, String> pending = new ConcurrentSkipListMap<>();
        opened.addConfirmListener(
                (tag, isMultiple) -> {
                    Map<Long, String> acked = pending.subMap(isMultiple ? 0 : tag, true, tag, true);
                    confirmed.addAll(acked.values());
                    acked.values().forEach(unconfirmed::remove);
                    acked.clear();
                },
                (tag, isMultiple) ->
                        pending.subMap(isMultiple ? 0 : tag, true, tag, true).clear());
        opened.confirmSelect();
        channel = opened;
        inFlight = pending;
    }

    @Override
    void work() throws IOException {
        Set<String> sent = Set.copyOf(inFlight.values());
        for (String id : unconfirmed) {
            if (!sent.contains(id)) {
                resent++;
                publish(id);
            }
        }
        if (isStopping) {
            isFinished = unconfirmed.isEmpty();
            return;
        }
        for (int i = 0; i < PER_TURN && unconfirmed.size() < MAX_UNCONFIRMED; i++) {
            String id = node + "." + ++published;
            unconfirmed.add(id);
            publish(id);
        }
    }

    private void publish(String id) throws IOException {
        if (channel != null) {
            AMQP.BasicProperties properties = MessageProperties.MINIMAL_PERSISTENT_BASIC
                    .builder()
                    .messageId(id)
                    .build();
            inFlight.put(channel.getNextPublishSeqNo(), id);
            channel.basicPublish("", queue, properties, id.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Stops publishing new messages, and returns whether all are confirmed. */
    boolean finish() {
        isStopping = true;
        return isFinished;
    }

    /** Resends all confirmed messages, as if their confirms had been lost. */
    void resendConfirmed() {
        unconfirmed.addAll(confirmed);
    }

    Set<String> confirmed() {
        return confirmed;
    }

    int resent() {
        return resent;
    }
}
