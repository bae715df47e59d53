package shop;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.stereotype.Component;

/** Sends an order again until the broker has confirmed it. */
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
            rabbit.convertAndSend("", Shop.ORDERS, order, sent);
            if (!sent.getFuture().orTimeout(30, TimeUnit.SECONDS).join().ack()) {
                throw new AmqpException(order + " was not confirmed");
            }
        });
    }
}
