package io.leveret.system.workload;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;

/** Never acks. Rejects half of the messages when they are redelivered, and requeues the others each time. */
final class FailingConsumer extends LoadClient {
    private static final int PREFETCH = 50;

    private final String queue;

    FailingConsumer(BrokerCluster cluster, int node, String queue) {
        super(cluster, "failing", node);
        this.queue = queue;
    }

    @Override
    void begin(Channel channel, String name) throws IOException {
        channel.basicQos(PREFETCH);
        channel.basicConsume(
                queue,
                false,
                (tag, delivery) ->
                        channel.basicReject(delivery.getEnvelope().getDeliveryTag(), shouldRequeue(delivery)),
                tag -> channel.getConnection().abort(1_000));
    }

    private static boolean shouldRequeue(Delivery delivery) {
        return !delivery.getEnvelope().isRedeliver()
                || delivery.getProperties().getMessageId().hashCode() % 2 == 0;
    }

    @Override
    void work() {
        // Deliveries arrive on a thread of the connection.
    }
}
