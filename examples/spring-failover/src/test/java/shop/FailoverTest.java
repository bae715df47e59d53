package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.junit.LeveretCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
// The application must not outlive its cluster.
@DirtiesContext
class FailoverTest {
    @RegisterExtension
    static final LeveretCluster CLUSTER = LeveretCluster.ofNodes(3).withPolicy("^orders$", """
            {"ha-mode": "all", "ha-sync-mode": "automatic", "ha-keep-unacked": true,
             "x-message-deduplication": true, "x-deduplication-header": "message_id", "x-cache-ttl": 600000}""");

    @Autowired
    Checkout checkout;

    @Autowired
    Warehouse warehouse;

    @Autowired
    RabbitListenerEndpointRegistry listeners;

    @DynamicPropertySource
    static void broker(DynamicPropertyRegistry properties) {
        properties.add("spring.rabbitmq.addresses", CLUSTER::addresses);
    }

    @Test
    void noOrderIsLostOrRepeatedWithTheLeader() {
        List<String> orders = IntStream.range(0, 200).mapToObj(i -> "order " + i).toList();
        // So that the first half is still in the queue when its leader dies.
        listeners.stop();
        orders.subList(0, 100).forEach(checkout::place);

        CLUSTER.killLeaderOf(Shop.ORDERS);

        // The first half is sent again, as if its confirms had been lost with the node.
        orders.forEach(checkout::place);
        listeners.start();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(warehouse.shipped()).containsExactlyInAnyOrderElementsOf(orders));
    }
}
