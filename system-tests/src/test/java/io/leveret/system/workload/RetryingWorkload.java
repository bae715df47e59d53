package io.leveret.system.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.BrokerCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A {@link ResendingPublisher} and a {@link FailingConsumer} on each node, for a queue with deduplication, delayed retry
 * and a delivery limit. Every confirmed message must reach the dead-letter queue exactly once.
 */
public final class RetryingWorkload implements AutoCloseable {
    private static final int TICK_MILLIS = 300;

    private final BrokerCluster cluster;
    private final String queue;
    private final String target;
    private final List<ResendingPublisher> publishers = new ArrayList<>();
    private final List<LoadClient> clients = new ArrayList<>();

    public RetryingWorkload(BrokerCluster cluster, int nodes, String queue, String queueType) throws Exception {
        this.cluster = cluster;
        this.queue = queue;
        this.target = queue + ".dead";
        // The target is led by another node, so that dead letters cross a link.
        declare(nodes, target, Map.of("x-queue-type", queueType));
        declare(
                1,
                queue,
                Map.ofEntries(
                        Map.entry("x-queue-type", queueType),
                        Map.entry("x-message-deduplication", true),
                        Map.entry("x-deduplication-header", "message_id"),
                        Map.entry("x-cache-size", 100_000),
                        Map.entry("x-delayed-retry-type", "all"),
                        Map.entry("x-delayed-retry-min", 500),
                        Map.entry("x-delivery-limit", 2),
                        Map.entry("x-dead-letter-exchange", ""),
                        Map.entry("x-dead-letter-routing-key", target),
                        Map.entry("x-dead-letter-strategy", "at-least-once")));
        for (int node = 1; node <= nodes; node++) {
            publishers.add(new ResendingPublisher(cluster, node, queue));
            clients.add(new FailingConsumer(cluster, node, queue));
        }
        clients.addAll(publishers);
        clients.forEach(client -> client.start(TICK_MILLIS));
    }

    private void declare(int node, String name, Map<String, Object> arguments) throws Exception {
        try (Connection connection = cluster.connect(node)) {
            connection.createChannel().queueDeclare(name, true, false, false, arguments);
        }
    }

    /** Publishes all confirmed messages again, which the queue must drop. */
    public void resendConfirmed() {
        publishers.forEach(ResendingPublisher::resendConfirmed);
    }

    /** Waits until each node has confirmed a new message, and the dead letters have caught up with the backlog. */
    public void awaitProgress() throws Exception {
        int confirmedBefore = confirmedIds().size();
        for (ResendingPublisher publisher : publishers) {
            int before = publisher.confirmed().size();
            await("a confirm of " + queue + " on node " + publisher.node)
                    .until(() -> publisher.confirmed().size() > before);
        }
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            await("dead letters in " + target).until(() -> channel.messageCount(target) > confirmedBefore);
        }
    }

    private List<String> confirmedIds() {
        return publishers.stream()
                .flatMap(publisher -> publisher.confirmed().stream())
                .toList();
    }

    /** Stops publishing, waits until the queue is empty, and checks the dead letters. */
    public void finishAndVerify() throws Exception {
        await("all confirms of " + queue).until(() -> publishers.stream().allMatch(ResendingPublisher::finish));
        await(queue + " is empty")
                .until(() -> cluster.get("/api/queues/%2F/" + queue + "/messages?count=1")
                                .path("total")
                                .asLong(-1)
                        == 0);
        Queue<AMQP.BasicProperties> deadLetters = new ConcurrentLinkedQueue<>();
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            long count = channel.messageCount(target);
            channel.basicConsume(target, true, (tag, delivery) -> deadLetters.add(delivery.getProperties()), tag -> {});
            await("all messages of " + target).until(() -> deadLetters.size() >= count);
        }
        assertThat(deadLetters)
                .as(target)
                .extracting(AMQP.BasicProperties::getMessageId)
                .containsExactlyInAnyOrderElementsOf(confirmedIds());
        assertThat(deadLetters)
                .as(target)
                .extracting(properties -> String.valueOf(properties.getHeaders().get("x-first-death-reason")))
                .containsOnly("rejected", "delivery_limit");
        System.out.printf(
                "%s: %d messages were dead-lettered once each, despite %d resends%n",
                queue,
                deadLetters.size(),
                publishers.stream().mapToInt(ResendingPublisher::resent).sum());
    }

    @Override
    public void close() {
        clients.forEach(LoadClient::close);
    }
}
