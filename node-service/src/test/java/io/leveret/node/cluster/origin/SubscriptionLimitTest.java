package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionLimitTest {
    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void whatIsOverTheLimitStaysForOtherConsumers(String node, @TempDir Path directory) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, "a", "b")) {
            cluster.declare("q", "a");
            TestSubscriber limited = cluster.node(node).subscriber("q", 0).start(0);
            limited.limit(2);
            TestSubscriber other = cluster.node(node).subscriber("q", 0).start(90);
            TestPublisher publisher = cluster.node(node).publisher("q", 0);

            publisher
                    .executor()
                    .execute(() -> IntStream.range(0, 100)
                            .forEach(each -> publisher.publishOne(ClusterFixture.message("m" + each, false))));
            await().until(() -> other.deliveries.size() == 90);
            assertThat(limited.deliveries).hasSize(2);

            limited.limit(0);
            await().until(() -> limited.deliveries.size() == 10);
        }
    }
}
