import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.List;
import java.util.Map;

/**
 * Fills a queue with persistent messages that have 1,000 bytes of JSON and the headers of a dead letter, for browse.py.
 *
 * <p>usage: DeadLetters PORT QUEUE COUNT
 */
public final class DeadLetters {
    private static final int BODY_BYTES = 1_000;
    private static final int MAX_UNCONFIRMED = 5_000;
    private static final String ITEMS = "{\"item\":\"order line\",\"count\":1},".repeat(40);

    private DeadLetters() {}

    public static void main(String[] args) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://127.0.0.1:" + args[0]);
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            int count = Integer.parseInt(args[2]);
            for (int number = 1; number <= count; number++) {
                String body = ("{\"order\":" + number + ",\"items\":[" + ITEMS).substring(0, BODY_BYTES);
                channel.basicPublish("", args[1], properties(number), body.getBytes(StandardCharsets.UTF_8));
                if (number % MAX_UNCONFIRMED == 0 || number == count) {
                    channel.waitForConfirmsOrDie();
                }
            }
        }
    }

    private static AMQP.BasicProperties properties(int number) {
        String queue = "orders." + number % 10;
        Map<String, Object> death = Map.of(
                "queue", queue,
                "reason", "rejected",
                "count", 1L,
                "time", new Date(),
                "exchange", "",
                "routing-keys", List.of(queue));
        return MessageProperties.MINIMAL_PERSISTENT_BASIC
                .builder()
                .messageId("order-" + number)
                .headers(Map.of("x-death", List.of(death), "customer", "customer-" + number))
                .build();
    }
}
