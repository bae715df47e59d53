import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Prints p99 and p99.9 of the end-to-end latency in milliseconds, for compare.py; PerfTest has no p99.9. Latency counts from
 * the time when a message was due, so a broker that blocks the publisher gains nothing (no coordinated omission).
 */
public final class Latency {
    private static final int PER_SECOND = 5000;
    private static final int WARM_UP_MESSAGES = 5 * PER_SECOND;
    private static final int MESSAGES = 15 * PER_SECOND;
    private static final int BODY_BYTES = 1000;
    private static final int PREFETCH = 200;
    private static final int ACKED_TOGETHER = 50;
    private static final long WAIT_MILLIS = 120_000;
    private static final double P99 = 0.99;
    private static final double P99_9 = 0.999;

    private Latency() {}

    /** @param arguments an empty queue, the publisher's port and the consumer's port */
    public static void main(String[] arguments) throws Exception {
        long[] nanos;
        try (Connection from = connect(arguments[1]);
                Connection to = connect(arguments[2])) {
            run(from.createChannel(), to.createChannel(), arguments[0], WARM_UP_MESSAGES);
            nanos = run(from.createChannel(), to.createChannel(), arguments[0], MESSAGES);
        }
        Arrays.sort(nanos);
        System.out.println(millis(nanos, P99) + " " + millis(nanos, P99_9));
    }

    private static double millis(long[] sortedNanos, double quantile) {
        return (double) sortedNanos[(int) (sortedNanos.length * quantile)] / TimeUnit.MILLISECONDS.toNanos(1);
    }

    private static Connection connect(String port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://127.0.0.1:" + port);
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private static long[] run(Channel publisher, Channel consumer, String queue, int messages) throws Exception {
        long[] nanos = new long[messages];
        CountDownLatch delivered = new CountDownLatch(messages);
        consumer.basicQos(PREFETCH);
        consumer.basicConsume(
                queue,
                (tag, delivery) -> {
                    int number = (int) delivery.getEnvelope().getDeliveryTag();
                    nanos[number - 1] = System.nanoTime() - ByteBuffer.wrap(delivery.getBody()).getLong();
                    if (number % ACKED_TOGETHER == 0) {
                        consumer.basicAck(number, true);
                    }
                    delivered.countDown();
                },
                tag -> {});
        publish(publisher, queue, messages);
        if (!delivered.await(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
            throw new TimeoutException(delivered.getCount() + " messages were not delivered");
        }
        consumer.close();
        return nanos;
    }

    private static void publish(Channel channel, String queue, int messages) throws Exception {
        channel.confirmSelect();
        long start = System.nanoTime();
        for (int i = 0; i < messages; i++) {
            long due = start + TimeUnit.SECONDS.toNanos(i) / PER_SECOND;
            while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            byte[] body = ByteBuffer.allocate(BODY_BYTES).putLong(due).array();
            channel.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
        }
        channel.waitForConfirmsOrDie(WAIT_MILLIS);
    }
}
