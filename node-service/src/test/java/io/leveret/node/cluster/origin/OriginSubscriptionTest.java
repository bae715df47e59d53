package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OriginSubscriptionTest {
    @Test
    void aGetWhoseSessionEndsAfterItsDeliveryIsNotRepeated(@TempDir Path directory) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, "a", "b")) {
            cluster.enable(Feature.CONSUMER_CLAIMS);
            cluster.declare("q", true, Map.of("x-queue-type", "quorum"), "a", "b");
            TestPublisher publisher = cluster.node("b").publisher("q", 0);
            publisher.publish(2, "m", true);
            await().until(() -> publisher.confirmed.size() == 2);
            QueueHandle queue = cluster.node("b").queue("q");
            SerialExecutor executor = cluster.node("b").loop(1);
            List<Long> deliveries = new CopyOnWriteArrayList<>();
            CompletableFuture<Subscription> opened = new CompletableFuture<>();
            Subscriber subscriber = new Subscriber() {
                @Override
                public SerialExecutor executor() {
                    return executor;
                }

                @Override
                public boolean isWritable() {
                    return true;
                }

                @Override
                public void deliver(long number, Message message, boolean isRedelivered) {
                    deliveries.add(number);
                    // As if the metadata had changed between the delivery and the completion of the get.
                    ((OriginSubscription) opened.join()).disconnect();
                }

                @Override
                public void onCancelled(CancelReason reason) {}
            };
            queue.subscribe(subscriber, new SubscriptionOptions("id", "", false, false, 0, true, Map.of()))
                    .thenAccept(opened::complete);

            CompletableFuture<Long> get = queue.get(opened.get()).toCompletableFuture();

            await().until(get::isDone);
            assertThat(get.join()).isNotNegative();
            assertThat(deliveries).containsExactly(1L);
        }
    }
}
