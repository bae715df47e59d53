package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Envelope;
import io.leveret.system.workload.History;
import io.leveret.system.workload.LoadConsumer;
import io.leveret.system.workload.LoadPublisher;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A light workload that an overload must not disturb. Its queue is on node 1 and its clients on node 2, so it needs a link. */
final class Bystander implements AutoCloseable {
    private static final String QUEUE = "bystander";

    private final MonitoredCluster cluster;
    private final History history = new History();
    private final AtomicInteger redeliveries = new AtomicInteger();
    private final LoadPublisher publisher;
    private final LoadConsumer consumer;
    private final long startNanos;

    Bystander(MonitoredCluster cluster) throws Exception {
        this.cluster = cluster;
        try (Connection connection = cluster.nodes.connect(1)) {
            connection.createChannel().queueDeclare(QUEUE, true, false, false, null);
        }
        publisher = new LoadPublisher(cluster.nodes, 2, "", List.of(QUEUE), 1, history);
        consumer = new LoadConsumer(cluster.nodes, 2, List.of(QUEUE), history) {
            @Override
            public boolean isRepeated(Envelope envelope, AMQP.BasicProperties properties) {
                redeliveries.addAndGet(envelope.isRedeliver() ? 1 : 0);
                return envelope.isRedeliver();
            }
        };
        consumer.start();
        publisher.start();
        awaitConfirm();
        startNanos = System.nanoTime();
    }

    private void awaitConfirm() {
        long before = history.confirmed();
        cluster.await(
                "the bystander gets a confirm",
                () -> assertThat(history.confirmed()).isGreaterThan(before));
    }

    long longestPauseMillis() {
        return history.longestGapMillis(QUEUE, startNanos, System.nanoTime());
    }

    /** Stops publishing, and checks that each message was confirmed, and delivered once. */
    void verify() {
        awaitConfirm();
        publisher.stopPublishing();
        cluster.await("the bystander has all confirms and messages", () -> {
            assertThat(history.answered(History.Answer.NONE).size()).isZero();
            assertThat(history.missing()).isZero();
        });
        assertThat(history.answered(History.Answer.NACK).size())
                .as("nacks of the bystander")
                .isZero();
        assertThat(redeliveries).as("redeliveries to the bystander").hasValue(0);
        assertThat(history.problems(startNanos)).isEmpty();
    }

    @Override
    public void close() {
        publisher.close();
        consumer.close();
    }
}
