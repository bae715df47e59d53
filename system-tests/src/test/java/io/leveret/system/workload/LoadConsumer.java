package io.leveret.system.workload;

import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Consumes queues, and acks each message. */
public class LoadConsumer extends LoadClient {
    private static final int PREFETCH = 50;

    private final List<String> queues;
    private final History history;
    /** Counts down the deliveries until the prefetch is exhausted. Null while the consumer acks. */
    private volatile @Nullable CountDownLatch remainingPrefetch;

    public LoadConsumer(BrokerCluster cluster, int node, List<String> queues, History history) {
        super(cluster, "consumer", node);
        this.queues = queues;
        this.history = history;
    }

    @Override
    void begin(Channel channel, String name) throws IOException {
        remainingPrefetch = null;
        channel.basicQos(PREFETCH);
        for (String queue : queues) {
            channel.basicConsume(queue, false, new DefaultConsumer(channel) {
                @Override
                public void handleDelivery(String tag, Envelope envelope, AMQP.BasicProperties properties, byte[] body)
                        throws IOException {
                    History.Delivery delivery = history.delivery(body, queue, name, isRepeated(envelope, properties));
                    CountDownLatch remaining = remainingPrefetch;
                    if (remaining != null) {
                        remaining.countDown();
                        return;
                    }
                    channel.basicAck(envelope.getDeliveryTag(), false);
                    delivery.acked = System.nanoTime();
                }

                @Override
                public void handleCancel(String tag) {
                    channel.getConnection().abort(1_000);
                }
            });
        }
    }

    /** Stops acking until the next connection, and waits until no queue can send another delivery. */
    void exhaustPrefetch() {
        CountDownLatch remaining = new CountDownLatch(PREFETCH * queues.size());
        // Set on each poll, because a connection that is just opening resets it.
        await().until(() -> {
            remainingPrefetch = remaining;
            return remaining.getCount() == 0;
        });
    }

    /** Whether the message is marked as one that may have come before. */
    public boolean isRepeated(Envelope envelope, AMQP.BasicProperties properties) {
        return envelope.isRedeliver();
    }

    @Override
    final void work() {
        // Deliveries come on a thread of the connection.
    }
}
