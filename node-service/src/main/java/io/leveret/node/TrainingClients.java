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
 * What clients do in a training run. Java compiles only the branches that it has seen, so they change their node often.
 * One thread.
 *
 * @param ports the AMQP port of each node
 */
record TrainingClients(String host, List<Integer> ports, String password) {
    /** Publisher and consumer, each at the leader or at a mirror. */
    private static final int ROLES = 4;

    private static final int BATCHES = 10;
    private static final int BATCH = 200;
    private static final int ACKED_TOGETHER = 10;
    private static final int CONFIRMS_OF_ROUND = 8;
    private static final int ROUNDS_OF_NEW_QUEUE = 4;
    private static final int BODY_BYTES = 900;
    private static final long MILLIS_MAX = 120_000;

    /** The policy mirrors the queues whose names begin so. */
    private static final String QUEUE = "training";

    /** Publishes and consumes in batches. The first node leads the queue. */
    void stream(int messages) throws IOException, TimeoutException, InterruptedException {
        for (int round = 0; round < Math.max(ROLES, messages / (BATCHES * BATCH)); round++) {
            try (Connection from = connect(round % 2);
                    Connection to = connect(round / 2 % 2)) {
                publishAndConsume(publisher(from, QUEUE), to.createChannel(), messages < BATCHES * BATCH ? 1 : BATCHES);
            }
        }
    }

    /** In each round a client connects, declares its queues, and waits for each confirm. */
    void oneAtATime(int rounds) throws IOException, TimeoutException, InterruptedException {
        for (int round = 0; round < rounds; round++) {
            try (Connection connection = connect(round % ports.size())) {
                Channel channel = publisher(connection, QUEUE);
                channel.queueDelete(exclusiveQueue(channel, "reply." + round));
                // This one ends with its connection.
                channel.basicConsume(exclusiveQueue(channel, "all.*.#"), true, (tag, delivery) -> {}, tag -> {});
                for (int i = 0; i < CONFIRMS_OF_ROUND; i++) {
                    publishAndGet(channel, QUEUE);
                }
                if (round % ROUNDS_OF_NEW_QUEUE == 0) {
                    String queue = QUEUE + round;
                    publishAndGet(publisher(connection, queue), queue);
                    channel.queueDelete(queue);
                }
            }
        }
    }

    /** @param crash ends the first node */
    void failOver(Runnable crash) throws IOException, TimeoutException, InterruptedException {
        try (Connection from = connect(1);
                Connection to = connect(2)) {
            Channel publisher = publisher(from, QUEUE);
            Channel consumer = to.createChannel();
            consumer.basicConsume(QUEUE, true, (tag, delivery) -> {}, tag -> {});
            publish(publisher, QUEUE);
            crash.run();
            for (int i = 0; i < CONFIRMS_OF_ROUND; i++) {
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

    private static Channel publisher(Connection connection, String queue) throws IOException {
        Channel channel = connection.createChannel();
        channel.queueDeclare(queue, true, false, false, null);
        channel.queueBind(queue, "amq.direct", queue);
        channel.confirmSelect();
        return channel;
    }

    private static String exclusiveQueue(Channel channel, String key) throws IOException {
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "amq.topic", key);
        return queue;
    }

    /** A nack trains as well as an ack. */
    private static void publish(Channel channel, String queue)
            throws IOException, TimeoutException, InterruptedException {
        channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[BODY_BYTES]);
        channel.waitForConfirms(MILLIS_MAX);
    }

    private static void publishAndGet(Channel channel, String queue)
            throws IOException, TimeoutException, InterruptedException {
        publish(channel, queue);
        GetResponse got = channel.basicGet(queue, false);
        if (got != null) {
            channel.basicAck(got.getEnvelope().getDeliveryTag(), false);
        }
    }

    private static void publishAndConsume(Channel publisher, Channel consumer, int batches)
            throws IOException, TimeoutException, InterruptedException {
        consumer.basicQos(BATCH);
        CountDownLatch delivered = new CountDownLatch(batches * BATCH);
        consumer.basicConsume(
                QUEUE,
                (tag, delivery) -> {
                    long number = delivery.getEnvelope().getDeliveryTag();
                    if (number % ACKED_TOGETHER == 0) {
                        consumer.basicAck(number, true);
                    }
                    delivered.countDown();
                },
                tag -> {});
        for (int batch = 0; batch < batches; batch++) {
            for (int i = 0; i < BATCH; i++) {
                publisher.basicPublish(
                        batch % 2 == 0 ? "amq.direct" : "",
                        QUEUE,
                        batch == 1 ? MessageProperties.BASIC : MessageProperties.PERSISTENT_BASIC,
                        new byte[BODY_BYTES + i]);
            }
            publisher.waitForConfirmsOrDie(MILLIS_MAX);
        }
        if (!delivered.await(MILLIS_MAX, TimeUnit.MILLISECONDS)) {
            throw new TimeoutException("timed out waiting for the warm-up messages");
        }
    }
}
