package io.leveret.system.workload;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * A {@link ResendingPublisher} on each node, and a quorum queue that deduplicates. Nobody consumes it until the end, so a
 * message that then comes twice was enqueued twice.
 */
public final class ResendingWorkload implements AutoCloseable {
    private static final Map<String, Object> ARGUMENTS = Map.of(
            "x-queue-type",
            "quorum",
            "x-message-deduplication",
            true,
            "x-deduplication-header",
            "message_id",
            "x-cache-size",
            100_000);

    private final BrokerCluster cluster;
    private final String queue;
    private final List<ResendingPublisher> publishers;

    /** @param nodes the number of nodes that get a publisher */
    public ResendingWorkload(BrokerCluster cluster, int nodes, String queue) throws IOException, TimeoutException {
        this.cluster = cluster;
        this.queue = queue;
        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDeclare(queue, true, false, false, ARGUMENTS);
        }
        publishers = IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> new ResendingPublisher(cluster, node, queue))
                .toList();
        publishers.forEach(LoadClient::start);
    }

    /** Stops publishing new messages, and returns whether all are confirmed. */
    public boolean finish() {
        return publishers.stream().filter(ResendingPublisher::finish).toList().size() == publishers.size();
    }

    public String summary() {
        return publishers.stream().mapToInt(each -> each.confirmed().size()).sum() + " messages with keys, of which "
                + publishers.stream().mapToInt(ResendingPublisher::resent).sum() + " were resent";
    }

    /** Consumes and deletes the queue. Returns a sentence for each message that is lost or was enqueued twice. */
    public List<String> problems() throws IOException, TimeoutException {
        Map<String, Integer> copies = new ConcurrentHashMap<>();
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            long count = channel.messageCount(queue);
            channel.basicConsume(
                    queue,
                    true,
                    (tag, delivery) -> copies.merge(delivery.getProperties().getMessageId(), 1, Integer::sum),
                    tag -> {});
            Awaitility.await("all messages of " + queue)
                    .until(() ->
                            copies.values().stream().mapToInt(Integer::intValue).sum() >= count);
            channel.queueDelete(queue);
        }
        List<String> problems = new ArrayList<>();
        publishers.stream().flatMap(each -> each.confirmed().stream()).forEach(id -> {
            int count = copies.getOrDefault(id, 0);
            if (count != 1) {
                problems.add((count == 0 ? "lost: " : "enqueued twice: ") + id + " in " + queue);
            }
        });
        return problems;
    }

    @Override
    public void close() {
        publishers.forEach(LoadClient::close);
    }
}
