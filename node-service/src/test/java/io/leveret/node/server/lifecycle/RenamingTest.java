package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** A node keeps its data under another name. */
class RenamingTest extends WholeNodesTest {
    @Test
    void aSingleNodeKeepsItsMessagesUnderTheNewNameOnly() throws Exception {
        Node a = new Node("a", Map.of());
        a.process.startBroker();
        a.fill("orders");
        Node z = order(a, "z");
        a.process.startBroker();
        a.process.stopBroker();
        assertThatThrownBy(z.process::startBroker)
                .as("a start under the former name withdraws the order")
                .hasMessageContaining("does not belong to z");

        a.process.memberControl().rename(new NodeName("z"));
        z.process.startBroker();
        z.process.stopBroker();
        assertThatThrownBy(a.process::startBroker).hasMessageContaining("does not belong to a");
        z.process.startBroker();
        z.awaitMembers("z");
        z.expectAll("orders");
    }

    @Test
    void aMemberWaitsForAMajorityAndKeepsItsQueues() throws Exception {
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of("LEVERET_JOIN", a.address.control()));
        Node c = new Node("c", Map.of("LEVERET_JOIN", a.address.control()));
        atOnce(NodeProcess::startBroker, a, b, c);
        a.ask(
                "PUT",
                "/policies/%2F/ha",
                "{\"pattern\":\"^ha\",\"definition\":{\"ha-mode\":\"nodes\",\"ha-params\":[\"a\",\"c\",\"z\"],\"ha-sync-mode\":\"automatic\"}}");
        c.fill("ha.orders");
        c.fill("lonely");
        Node z = order(c, "z");
        assertThatThrownBy(() -> c.process.memberControl().rename(new NodeName("b")))
                .hasMessageContaining("node b already exists");
        assertThatThrownBy(() -> c.process.memberControl().rename(new NodeName("y")))
                .hasMessageContaining("add y to its ha-params");

        b.process.stopBroker();
        Future<?> start = threads.submit(z.process::startBroker);
        z.awaitStatus("a majority must run without this node");
        b.process.startBroker();
        start.get();

        a.awaitMembers("a", "b", "z");
        await().until(() -> a.store()
                .cluster()
                .placements()
                .get(QueueName.of("/", "ha.orders"))
                .isInSync(z.address.name()));
        a.process.stopBroker();
        b.expectAll("lonely");
        b.expectAll("ha.orders");
    }

    /** Stops the node, and returns the process that is to follow it. */
    private Node order(Node node, String name) throws Exception {
        await().until(() -> node.process.memberControl().requiredFeatures().contains("node_renaming"));
        node.process.stopBroker();
        assertThat(node.ask("POST", "/node/process/rename", "{\"name\":\"" + name + "\"}")
                        .statusCode())
                .isLessThan(300);
        return new Node(name, Map.of("LEVERET_DATA", node.environment.get("LEVERET_DATA")));
    }
}
