package shop;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.stereotype.Component;

/** Ships each order once. After a failover an order may arrive twice. */
@Component
class Warehouse {
    private final Set<String> shipped = ConcurrentHashMap.newKeySet();

    @RabbitListener(queues = Shop.ORDERS)
    void ship(String order) {
        shipped.add(order);
    }

    Set<String> shipped() {
        return Set.copyOf(shipped);
    }
}
