package shop;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.stereotype.Component;

/** Ships each order that arrives. A real one would be idempotent: it gets an order again if its own connection fails. */
@Component
class Warehouse {
    private final List<String> shipped = new CopyOnWriteArrayList<>();

    @RabbitListener(queues = Shop.ORDERS)
    void ship(String order) {
        shipped.add(order);
    }

    List<String> shipped() {
        return List.copyOf(shipped);
    }
}
