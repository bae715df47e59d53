import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Streams persistent messages with unique ids through a queue, and prints how many arrived. PerfTest cannot vary a property.
 *
 * <p>usage: KeyedStream PUBLISHER_PORT CONSUMER_PORT QUEUE SECONDS
 */
public final class KeyedStream {
    private static final int MAX_UNCONFIRMED = 1_000;

    private KeyedStream() {}

    public static void main(String[] args) throws Exception {
        String queue = args[2];
        Semaphore received = new Semaphore(0);
        try (Connection publishing = connect(args[0]);
                Connection consuming = connect(args[1])) {
            Channel consumer = consuming.createChannel();
            consumer.basicQos(200);
            consumer.basicConsume(
                    queue,
                    false,
                    (tag, delivery) -> {
                        received.release();
                        if (delivery.getEnvelope().getDeliveryTag() % 50 == 0) {
                            consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), true);
                        }
                    },
                    tag -> {});
            int published = publish(publishing.createChannel(), queue, Long.parseLong(args[3]));
            received.acquire(published);
            System.out.println(published);
        }
    }

    private static int publish(Channel channel, String queue, long seconds) throws Exception {
        Semaphore window = new Semaphore(MAX_UNCONFIRMED);
        AtomicLong highestConfirmed = new AtomicLong();
        channel.confirmSelect();
        channel.addConfirmListener(
                (tag, isMultiple) -> window.release((int) (tag - highestConfirmed.getAndSet(tag))),
                (tag, isMultiple) -> Runtime.getRuntime().halt(1));
        byte[] body = new byte[1_000];
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        for (long number = 1; System.nanoTime() < end; number++) {
            window.acquire();
            AMQP.BasicProperties properties = MessageProperties.MINIMAL_PERSISTENT_BASIC
                    .builder()
                    .messageId("order-" + number)
                    .build();
            channel.basicPublish("", queue, properties, body);
        }
        channel.waitForConfirmsOrDie();
        return (int) channel.getNextPublishSeqNo() - 1;
    }

    private static Connection connect(String port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(Integer.parseInt(port));
        return factory.newConnection();
    }
}
