package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.QueueName;
import io.leveret.node.server.ControlFixture;
import io.leveret.testing.ErrorLines;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of a queue that a fault has taken out of service. */
@Timeout(120)
class BrokenQueueApiTest {
    @TempDir
    private Path directory;

    @Test
    void aBrokenQueueIsShownAsDownWithTheReason() throws Exception {
        ErrorLines.expect("is out of service on this node");
        try (ControlFixture node = new ControlFixture(directory)) {
            expect(201, node.ask("PUT", "/queues/%2F/good", "{\"durable\":true}"));
            expect(201, node.ask("PUT", "/queues/%2F/bad", "{\"durable\":true}"));

            node.breakQueue(QueueName.of("/", "bad"));

            await().untilAsserted(() -> assertThat(node.get("/queues/%2F/bad").body())
                    .contains("\"state\":\"down\"")
                    .contains("\"role\":\"leader\",\"state\":\"broken\"")
                    .contains("\"reason\":\"queue 'bad' in vhost '/' is out of service on node 'rabbit1@localhost'")
                    .contains("\"verdict\":\"down\",\"reason\":\"leader_broken\"")
                    .contains("broken by the test"));
            assertThat(node.get("/queues/%2F/good").body())
                    .contains("\"state\":\"running\"")
                    .contains("\"reason\":\"one_node\"")
                    .containsOnlyOnce("reason");
            assertThat(node.ask("POST", "/queue-list/diagnoses", "{\"limit\":9}")
                            .body())
                    .contains("\"counts\":{\"down\":1}", "broken by the test");
        }
    }
}
