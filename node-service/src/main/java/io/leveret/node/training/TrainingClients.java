package io.leveret.node.training;

import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.client.ClientSettings;
import io.leveret.node.amqp.client.RemoteBrokerConnection;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ConfirmMethod;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import io.leveret.node.runtime.SystemClock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/**
 * The client workload for warming up the JIT, given the AMQP port of each node. The JIT compiles only branches that
 * were executed, so the clients switch nodes often.
 */
public record TrainingClients(String host, List<Integer> ports, String password) {
    /** Number of combinations of connecting a publisher and a consumer to either the leader's or a mirror's node. */
    private static final int PLACEMENTS = 4;

    private static final int BATCHES_PER_ROUND = 10;
    private static final int BATCH_SIZE = 200;
    private static final int ACK_BATCH_SIZE = 10;
    private static final int CONFIRMS_PER_ROUND = 8;
    private static final int ROUNDS_PER_NEW_QUEUE = 4;
    private static final int BODY_BYTES = 900;
    private static final int CONNECT_MILLIS = 60_000;
    private static final byte[] TRANSIENT = encodeProperties(1);
    private static final byte[] PERSISTENT = encodeProperties(2);

    /** Queue name prefix that the mirroring policy matches. */
    private static final String QUEUE = "training";

    /** Publishes and consumes messages in batches. The queue's leader is on the first node. */
    public void runBatched(int messages) throws ClientException, TimeoutException, InterruptedException {
        for (int round = 0; round < Math.max(PLACEMENTS, messages / (BATCHES_PER_ROUND * BATCH_SIZE)); round++) {
            try (RemoteBrokerConnection publisherConn = connect(round % 2);
                    RemoteBrokerConnection consumerConn = connect(round / 2 % 2)) {
                publishAndConsume(
                        openPublisher(publisherConn, QUEUE),
                        new TrainingChannel(consumerConn),
                        messages < BATCHES_PER_ROUND * BATCH_SIZE ? 1 : BATCHES_PER_ROUND);
            }
        }
    }

    /** Runs rounds in which a client connects, declares its queues, and waits for each confirm. */
    public void runSynchronous(int rounds) throws ClientException, TimeoutException, InterruptedException {
        for (int round = 0; round < rounds; round++) {
            try (RemoteBrokerConnection connection = connect(round % ports.size())) {
                TrainingChannel channel = openPublisher(connection, QUEUE);
                deleteQueue(channel, declareExclusiveQueue(channel, "reply." + round));
                // This queue is deleted when its connection closes.
                channel.consume(declareExclusiveQueue(channel, "all.*.#"), true);
                for (int i = 0; i < CONFIRMS_PER_ROUND; i++) {
                    publishAndGet(channel, QUEUE);
                }
                if (round % ROUNDS_PER_NEW_QUEUE == 0) {
                    String queue = QUEUE + round;
                    publishAndGet(openPublisher(connection, queue), queue);
                    deleteQueue(channel, queue);
                }
            }
        }
    }

    /** Connects clients that each set up an exclusive queue and consume from it, as they do after an outage. */
    public void runReconnects(int clients) throws ClientException {
        for (int client = 0; client < clients; client++) {
            try (RemoteBrokerConnection connection = connect(client % ports.size())) {
                TrainingChannel channel = new TrainingChannel(connection);
                String queue = declareExclusiveQueue(channel, "events." + client + ".#");
                channel.call(new QueueMethod.Bind(queue, "amq.direct", queue, false, Map.of()));
                channel.call(new BasicMethod.Qos(0, BATCH_SIZE, false));
                channel.consume(queue, client % 2 == 0);
            }
        }
    }

    /** Lets a monitor poll while a publisher and a consumer are connected, so that the nodes have them to report. */
    public void runMonitored(TrainingMonitor monitor)
            throws ClientException, TimeoutException, InterruptedException, IOException {
        try (RemoteBrokerConnection publisherConn = connect(0);
                RemoteBrokerConnection consumerConn = connect(1)) {
            TrainingChannel publisher = openPublisher(publisherConn, QUEUE);
            new TrainingChannel(consumerConn).consume(QUEUE, false);
            publish(publisher, QUEUE);
            monitor.poll();
        }
    }

    /** Publishes across a failover. {@code crash} must stop the first node. */
    public void runFailover(Runnable crash) throws ClientException, TimeoutException, InterruptedException {
        try (RemoteBrokerConnection publisherConn = connect(1);
                RemoteBrokerConnection consumerConn = connect(2)) {
            TrainingChannel publisher = openPublisher(publisherConn, QUEUE);
            TrainingChannel consumer = new TrainingChannel(consumerConn);
            consumer.consume(QUEUE, true);
            publish(publisher, QUEUE);
            crash.run();
            for (int i = 0; i < CONFIRMS_PER_ROUND; i++) {
                publish(publisher, QUEUE);
            }
        }
    }

    private RemoteBrokerConnection connect(int node) throws ClientException {
        ClientSettings settings = new ClientSettings(
                host, ports.get(node), "/", "guest", password, List.of("PLAIN"), 0, 0, 0, CONNECT_MILLIS, null);
        return RemoteBrokerConnection.open(settings, "training", BODY_BYTES + BATCH_SIZE, new SystemClock());
    }

    private static TrainingChannel openPublisher(RemoteBrokerConnection connection, String queue)
            throws ClientException {
        TrainingChannel channel = new TrainingChannel(connection);
        channel.call(new QueueMethod.Declare(queue, false, true, false, false, false, Map.of()));
        channel.call(new QueueMethod.Bind(queue, "amq.direct", queue, false, Map.of()));
        channel.call(new ConfirmMethod.Select(false));
        return channel;
    }

    private static String declareExclusiveQueue(TrainingChannel channel, String key) throws ClientException {
        QueueMethod.Declare request = new QueueMethod.Declare("", false, false, true, true, false, Map.of());
        String queue = ((QueueMethod.DeclareOk) channel.call(request)).queue();
        channel.call(new QueueMethod.Bind(queue, "amq.topic", key, false, Map.of()));
        return queue;
    }

    private static void deleteQueue(TrainingChannel channel, String queue) throws ClientException {
        channel.call(new QueueMethod.Delete(queue, false, false, false));
    }

    /** Publishes and waits for the confirm. A nack is ignored, because it warms up the JIT just as well. */
    private static void publish(TrainingChannel channel, String queue)
            throws ClientException, TimeoutException, InterruptedException {
        channel.publish(new Message("", queue, PERSISTENT, new byte[BODY_BYTES], true));
        channel.awaitConfirms();
    }

    private static void publishAndGet(TrainingChannel channel, String queue)
            throws ClientException, TimeoutException, InterruptedException {
        publish(channel, queue);
        if (channel.call(new BasicMethod.Get(queue, false)) instanceof BasicMethod.GetOk response) {
            channel.acknowledge(response.deliveryTag(), false);
        }
    }

    /** Consumes each batch while the next one is being published, so that the node handles both concurrently. */
    private static void publishAndConsume(TrainingChannel publisher, TrainingChannel consumer, int batches)
            throws ClientException, TimeoutException, InterruptedException {
        consumer.call(new BasicMethod.Qos(0, BATCH_SIZE, false));
        consumer.consume(QUEUE, false);
        for (int batch = 0; batch < batches; batch++) {
            publishBatch(publisher, batch % 2 == 0 ? "amq.direct" : "", batch != 1);
            if (batch > 0) {
                consumeBatch(consumer);
            }
            if (!publisher.awaitConfirms()) {
                throw new IllegalStateException("a warm-up message was nacked");
            }
        }
        consumeBatch(consumer);
    }

    private static void publishBatch(TrainingChannel publisher, String exchange, boolean isPersistent) {
        byte[] properties = isPersistent ? PERSISTENT : TRANSIENT;
        for (int i = 0; i < BATCH_SIZE; i++) {
            publisher.publish(new Message(exchange, QUEUE, properties, new byte[BODY_BYTES + i], isPersistent));
        }
    }

    private static void consumeBatch(TrainingChannel consumer)
            throws ClientException, TimeoutException, InterruptedException {
        for (int i = 0; i < BATCH_SIZE; i++) {
            long tag = consumer.awaitDelivery();
            if (tag % ACK_BATCH_SIZE == 0) {
                consumer.acknowledge(tag, true);
            }
        }
    }

    private static byte[] encodeProperties(int deliveryMode) {
        return MessageProperties.builder()
                .text(Property.CONTENT_TYPE, "application/octet-stream")
                .deliveryMode(deliveryMode)
                .priority(0)
                .toBytes();
    }
}
