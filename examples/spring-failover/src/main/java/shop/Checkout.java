package shop;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageBuilder;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.stereotype.Component;

/** Sends an order again until the broker has confirmed it. The queue recognises a repeat by its message id. */
@Component
class Checkout {
    private final RetryTemplate retry =
            new RetryTemplate(RetryPolicy.builder().maxRetries(60).delay(Duration.ofMillis(500)).build());
    private final RabbitTemplate rabbit;

    Checkout(RabbitTemplate rabbit) {
        this.rabbit = rabbit;
    }

    void place(String order) {
        retry.invoke(() -> {
            CorrelationData sent = new CorrelationData();
            Message message = MessageBuilder.withBody(order.getBytes(StandardCharsets.UTF_8))
                    .setContentType(MessageProperties.CONTENT_TYPE_TEXT_PLAIN)
                    .setMessageId(order)
                    .build();
            rabbit.send("", Shop.ORDERS, message, sent);
            if (!sent.getFuture().orTimeout(30, TimeUnit.SECONDS).join().ack()) {
                throw new AmqpException(order + " was not confirmed");
            }
        });
    }
}
