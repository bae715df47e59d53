package io.leveret.node;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The client workload for warming up the JIT, given the AMQP port of each node. The JIT compiles only branches that
 * were executed, so the clients switch nodes often. Not thread-safe.
 */
record TrainingClients(String host, List<Integer> ports, String password) {
    /** Number of combinations of connecting a publisher and a consumer to either the leader's or a mirror's node. */
    private static final int PLACEMENTS = 4;

    private static final int BATCHES_PER_ROUND = 10;
    private static final int BATCH_SIZE = 200;
    private static final int ACK_BATCH_SIZE = 10;
    private static final int CONFIRMS_PER_ROUND = 8;
    private static final int ROUNDS_PER_NEW_QUEUE = 4;
    private static final int BODY_BYTES = 900;
    private static final long TIMEOUT_MILLIS = 120_000;

    /** Queue name prefix that the mirroring policy matches. */
    private static final String QUEUE = "training";

    /** Publishes and consumes messages in batches. The queue's leader is on the first node. */
    void runBatched(int messages) throws IOException, TimeoutException, InterruptedException {
        for (int round = 0; round < Math.max(PLACEMENTS, messages / (BATCHES_PER_ROUND * BATCH_SIZE)); round++) {
            try (Connection publisherConn = connect(round % 2);
                    Connection consumerConn = connect(round / 2 % 2)) {
                publishAndConsume(
                        openPublisher(publisherConn, QUEUE),
                        consumerConn.createChannel(),
                        messages < BATCHES_PER_ROUND * BATCH_SIZE ? 1 : BATCHES_PER_ROUND);
            }
        }
    }

    /** Runs rounds in which a client connects, declares its queues, and waits for each confirm. */
    void runSynchronous(int rounds) throws IOException, TimeoutException, InterruptedException {
        for (int round = 0; round < rounds; round++) {
            try (Connection connection = connect(round % ports.size())) {
                Channel channel = openPublisher(connection, QUEUE);
                channel.queueDelete(declareExclusiveQueue(channel, "reply." + round));
                // This queue is deleted when its connection closes.
                channel.basicConsume(declareExclusiveQueue(channel, "all.*.#"), true, (tag, delivery) -> {}, tag -> {});
                for (int i = 0; i < CONFIRMS_PER_ROUND; i++) {
                    publishAndGet(channel, QUEUE);
                }
                if (round % ROUNDS_PER_NEW_QUEUE == 0) {
                    String queue = QUEUE + round;
                    publishAndGet(openPublisher(connection, queue), queue);
                    channel.queueDelete(queue);
                }
            }
        }
    }

    /** Publishes across a failover. {@code crash} must stop the first node. */
    void runFailover(Runnable crash) throws IOException, TimeoutException, InterruptedException {
        try (Connection publisherConn = connect(1);
                Connection consumerConn = connect(2)) {
            Channel publisher = openPublisher(publisherConn, QUEUE);
            Channel consumer = consumerConn.createChannel();
            consumer.basicConsume(QUEUE, true, (tag, delivery) -> {}, tag -> {});
            publish(publisher, QUEUE);
            crash.run();
            for (int i = 0; i < CONFIRMS_PER_ROUND; i++) {
                publish(publisher, QUEUE);
            }
        }
    }

    private Connection connect(int node) throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(host);
        factory.setPort(ports.get(node));
        factory.setPassword(password);
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private static Channel openPublisher(Connection connection, String queue) throws IOException {
        Channel channel = connection.createChannel();
        channel.queueDeclare(queue, true, false, false, null);
        channel.queueBind(queue, "amq.direct", queue);
        channel.confirmSelect();
        return channel;
    }

    private static String declareExclusiveQueue(Channel channel, String key) throws IOException {
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "amq.topic", key);
        return queue;
    }

    /** Publishes and waits for the confirm. A nack is ignored, because it warms up the JIT just as well. */
    private static void publish(Channel channel, String queue)
            throws IOException, TimeoutException, InterruptedException {
        channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[BODY_BYTES]);
        channel.waitForConfirms(TIMEOUT_MILLIS);
    }

    private static void publishAndGet(Channel channel, String queue)
            throws IOException, TimeoutException, InterruptedException {
        publish(channel, queue);
        GetResponse response = channel.basicGet(queue, false);
        if (response != null) {
            channel.basicAck(response.getEnvelope().getDeliveryTag(), false);
        }
    }

    private static void publishAndConsume(Channel publisher, Channel consumer, int batches)
            throws IOException, TimeoutException, InterruptedException {
        consumer.basicQos(BATCH_SIZE);
        CountDownLatch delivered = new CountDownLatch(batches * BATCH_SIZE);
        consumer.basicConsume(
                QUEUE,
                (tag, delivery) -> {
                    long deliveryTag = delivery.getEnvelope().getDeliveryTag();
                    if (deliveryTag % ACK_BATCH_SIZE == 0) {
                        consumer.basicAck(deliveryTag, true);
                    }
                    delivered.countDown();
                },
                tag -> {});
        for (int batch = 0; batch < batches; batch++) {
            for (int i = 0; i < BATCH_SIZE; i++) {
                publisher.basicPublish(
                        batch % 2 == 0 ? "amq.direct" : "",
                        QUEUE,
                        batch == 1 ? MessageProperties.BASIC : MessageProperties.PERSISTENT_BASIC,
                        new byte[BODY_BYTES + i]);
            }
            publisher.waitForConfirmsOrDie(TIMEOUT_MILLIS);
        }
        if (!delivered.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
            throw new TimeoutException("timed out waiting for the warm-up messages");
        }
    }
}
