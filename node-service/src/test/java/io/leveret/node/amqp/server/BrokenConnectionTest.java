package io.leveret.node.amqp.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.node.clients.OpenConnection;
import io.leveret.testing.ErrorLines;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An unexpected exception in the code of one connection closes this connection, and harms no other. */
@Timeout(60)
class BrokenConnectionTest {
    private static final String CLOSED = "connection.close 541 INTERNAL_ERROR - internal error";

    @Test
    void anErrorWhileReadingClosesTheConnectionAndRequeuesItsMessages() throws IOException {
        ErrorLines.expect("is closed after an unexpected error");
        try (MemoryBroker broker = new MemoryBroker(1, 0);
                RawClient broken = RawClient.withChannel(broker.port, "guest");
                RawClient other = RawClient.withChannel(broker.port, "guest")) {
            Commands.send(other, 1, "queue.declare q");
            assertThat(other.next()).startsWith("DeclareOk");
            Commands.send(other, 1, "publish \"\" q");
            Commands.send(broken, 1, "basic.consume q");
            assertThat(broken.next()).startsWith("ConsumeOk");
            assertThat(broken.next()).startsWith("Deliver");

            broker.failures.add(new IllegalStateException("broken on purpose"));
            Commands.send(broken, 1, "publish \"\" q");
            String seen = broken.next();
            while (!seen.startsWith("connection.close")) {
                seen = broken.next();
            }
            assertThat(seen).startsWith(CLOSED);

            await().untilAsserted(() -> assertThat(broker.queue("q")
                            .counts()
                            .toCompletableFuture()
                            .join()
                            .ready())
                    .isPositive());
            Commands.send(other, 1, "queue.declare another");
            assertThat(other.next()).startsWith("DeclareOk");
        }
    }

    @Test
    void anErrorInATaskClosesTheConnection() throws IOException {
        ErrorLines.expect("is closed after an unexpected error");
        try (MemoryBroker broker = new MemoryBroker(1, 0);
                RawClient client = RawClient.withChannel(broker.port, "guest")) {
            assertThat(broker.server.connections().queryAll(BrokenConnectionTest::fail))
                    .succeedsWithin(Duration.ofSeconds(30))
                    .asInstanceOf(InstanceOfAssertFactories.LIST)
                    .isEmpty();
            assertThat(client.next()).startsWith(CLOSED);
        }
    }

    private static List<String> fail(OpenConnection connection) {
        throw new IllegalStateException("broken on purpose: " + connection.name());
    }
}
