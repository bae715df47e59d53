import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * The load generator of harness.py. For each input line {@code QUEUE PORT RATE SECONDS}, it publishes through PORT and
 * consumes through PORT+1. It prints a line before and after the measured publishes, and then p50, p99 and p99.9 of
 * confirms and of deliveries, in milliseconds. Latency counts from when a message was due (no coordinated omission).
 */
public final class SteadyStream {
    private static final int WARM_UP_SECONDS = 1;
    private static final int BODY_BYTES = 1000;
    private static final int PREFETCH = 500;
    private static final int ACK_BATCH = 50;
    private static final long TIMEOUT_SECONDS = 120;
    private static final double[] QUANTILES = {0.5, 0.99, 0.999};

    private final int rate;
    private final long[] confirmTimes;
    private final long[] deliveryTimes;
    private final CountDownLatch outstanding;
    private int firstUnconfirmed;

    private SteadyStream(int rate, int seconds) {
        this.rate = rate;
        confirmTimes = new long[rate * (WARM_UP_SECONDS + seconds)];
        deliveryTimes = new long[confirmTimes.length];
        outstanding = new CountDownLatch(2 * confirmTimes.length);
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] fields = line.split(" ");
            int port = Integer.parseInt(fields[1]);
            try (Connection from = connect(port);
                    Connection to = connect(port + 1)) {
                new SteadyStream(Integer.parseInt(fields[2]), Integer.parseInt(fields[3]))
                        .run(from.createChannel(), to.createChannel(), fields[0]);
            }
        }
    }

    private static Connection connect(int port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://127.0.0.1:" + port);
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private void run(Channel publisher, Channel consumer, String queue) throws Exception {
        consume(consumer, queue);
        publisher.confirmSelect();
        publisher.addConfirmListener(this::onConfirm, (tag, multiple) -> System.err.println("nack of " + tag));
        long start = System.nanoTime();
        for (int i = 0; i < confirmTimes.length; i++) {
            if (i == rate * WARM_UP_SECONDS) {
                System.out.println("started");
            }
            long due = dueTime(start, i);
            while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            byte[] body = ByteBuffer.allocate(BODY_BYTES).putInt(i).array();
            publisher.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
        }
        if (!outstanding.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new TimeoutException(outstanding.getCount() + " confirms and deliveries are missing");
        }
        System.out.println("finished");
        System.out.println(latencies(start, confirmTimes) + latencies(start, deliveryTimes));
    }

    private void consume(Channel channel, String queue) throws Exception {
        channel.basicQos(PREFETCH);
        channel.basicConsume(
                queue,
                (consumerTag, delivery) -> {
                    deliveryTimes[ByteBuffer.wrap(delivery.getBody()).getInt()] = System.nanoTime();
                    long tag = delivery.getEnvelope().getDeliveryTag();
                    if (tag % ACK_BATCH == 0) {
                        channel.basicAck(tag, true);
                    }
                    outstanding.countDown();
                },
                consumerTag -> {});
    }

    private void onConfirm(long tag, boolean multiple) {
        long now = System.nanoTime();
        for (int i = multiple ? firstUnconfirmed : (int) tag - 1; i < tag; i++) {
            if (confirmTimes[i] == 0) {
                confirmTimes[i] = now;
                outstanding.countDown();
            }
        }
        if (multiple) {
            firstUnconfirmed = (int) tag;
        }
    }

    private long dueTime(long start, int index) {
        return start + TimeUnit.SECONDS.toNanos(index) / rate;
    }

    private String latencies(long start, long[] times) {
        int first = rate * WARM_UP_SECONDS;
        long[] nanos = new long[times.length - first];
        Arrays.setAll(nanos, i -> times[first + i] - dueTime(start, first + i));
        Arrays.sort(nanos);
        StringBuilder text = new StringBuilder();
        for (double quantile : QUANTILES) {
            text.append((double) nanos[(int) (nanos.length * quantile)] / TimeUnit.MILLISECONDS.toNanos(1));
            text.append(' ');
        }
        return text.toString();
    }
}
