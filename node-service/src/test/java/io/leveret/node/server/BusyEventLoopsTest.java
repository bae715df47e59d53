package io.leveret.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.node.broker.definitions.Feature;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BusyEventLoopsTest extends WholeNodesTest {
    private static final Duration LONGER_THAN_A_LEASE = Duration.ofSeconds(3);

    @Test
    void routingLeasesAreRenewedWhileAllEventLoopsAreBlocked() throws Exception {
        Node first = new Node("a@host", Map.of());
        first.process.startBroker();
        for (String name : new String[] {"b@host", "c@host"}) {
            new Node(name, Map.of("LEVERET_JOIN", first.address.control())).process.startBroker();
        }
        for (Node node : nodes) {
            node.awaitMembers("a@host", "b@host", "c@host");
            await().until(() -> node.store().cluster().isEnabled(Feature.LEASE_OVER_RAFT));
        }
        // With fewer than three voters, the nodes granted their own leases.
        awaitRenewals();

        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try {
            for (Node node : nodes) {
                node.process.components().deps.loops().all().forEach(loop -> loop.execute(unblocked::join));
            }
            awaitRenewals();
        } finally {
            unblocked.complete(null);
        }
    }

    private void awaitRenewals() {
        await().pollDelay(LONGER_THAN_A_LEASE)
                .untilAsserted(
                        () -> assertThat(nodes).allMatch(node -> node.store().currentImage() != null));
    }
}
