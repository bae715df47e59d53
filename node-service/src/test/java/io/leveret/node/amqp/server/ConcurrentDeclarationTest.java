package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.vhost.DeclaredQueue;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Instances of an application start together, and each declares the same queues. */
@Timeout(120)
class ConcurrentDeclarationTest {
    private static final int QUEUES = 200;

    @Test
    void aQueueIsFoundAsSoonAsItIsDefined(@TempDir Path directory) throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            VirtualHost vhost = node.broker().vhosts().find(new VhostName("/"));
            for (int i = 0; i < QUEUES; i++) {
                QueueDeclaration queue = new QueueDeclaration("q" + i, false, false, false, false, Map.of());
                QueueName name = QueueName.of("/", queue.name());
                var first = vhost.declareQueue(queue, "").toCompletableFuture();
                // Spins, because a gap between the definition and the handle would be microseconds long.
                while (node.broker().store().image().queue(name) == null && !first.isDone()) {
                    Thread.onSpinWait();
                }

                assertThat(node.broker().queues().find(name)).isNotNull();
                CompletionStage<DeclaredQueue> second =
                        i % 2 == 0 ? vhost.declareQueue(queue, "") : vhost.declareQueuePassive(queue.name(), "");

                assertThat(second.toCompletableFuture()
                                .get(30, TimeUnit.SECONDS)
                                .name())
                        .isEqualTo(name);
            }
        }
    }
}
